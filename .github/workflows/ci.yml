# actionlint accepts this workflow, but it has not run on GitHub yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        stage: [newcomer, quick, kafka, services, grading, browser, library, notebooks, newest-python, checks]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      # dslab/docs/preparing-a-grading-machine.md explains this setting and the container's options.
      - name: Allow the grader's sandbox
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # Ubuntu's Chromium is a snap, which the sandbox can't run. This image is Debian 12 with a recent Node.js.
      # Debian has no geckodriver, so the runner lends its own.
      - name: Run the stage
        run: |
          docker run --rm --init --shm-size 2g --env CI --volume "$PWD":/checkout:ro \
            --volume "$GECKOWEBDRIVER/geckodriver":/usr/local/bin/geckodriver:ro \
            --cap-add SYS_PTRACE --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
            --security-opt systempaths=unconfined node:22-bookworm bash -ec '
              apt-get update -qq
              apt-get install -y -qq python3-venv
              cp -r /checkout /course
              /course/.ci/run ${{ matrix.stage }}'

  first-notebook:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.14"
      - name: Set up, and run notebook 00
        run: python -m dslab test --nbval notebooks/00-start-here.ipynb
