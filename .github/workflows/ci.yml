# actionlint accepts this workflow, but it has not run on GitHub yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

# The event is part of the group, so that a push does not cancel a full run.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-24.04
    name: linux (${{ matrix.stage || 'default run' }})
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        # Weekly and by hand, each stage of `.ci/run full` gets its own job.
        # Pushes and pull requests get one job that names no stage, which is the default run.
        stage: >-
          ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch')
          && '["newcomer", "quick", "kafka", "services", "grading", "browser", "library", "notebooks", "checks",
          "newest-python", "container", "old-hub", "newest-packages", "running-hub", "mutants"]'
          || '[""]') }}
    env:
      STAGE: ${{ matrix.stage }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      # dslab/docs/preparing-a-grading-machine.md explains this setting and the container's options.
      - name: Allow the grader's sandbox
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: ${{ runner.temp }}/micromamba
          init-shell: none
      # Ubuntu's Chromium is a snap, which the sandbox can't run. This image is Debian 12 with a recent Node.js.
      # Debian has no geckodriver, so the runner lends its own, and micromamba for the oldest Python.
      - name: Run the stages
        run: |
          docker run --rm --init --shm-size 2g --env CI --env STAGE --volume "$PWD":/checkout:ro \
            --volume "$GECKOWEBDRIVER/geckodriver":/usr/local/bin/geckodriver:ro \
            --volume "$RUNNER_TEMP/micromamba":/usr/local/bin/micromamba:ro \
            --cap-add SYS_PTRACE --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
            --security-opt systempaths=unconfined node:22-bookworm bash -ec '
              apt-get update -qq
              apt-get install -y -qq python3-venv
              cp -r /checkout /course
              /course/.ci/run $STAGE'

  laptops:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        # The oldest Python, and the newest for which every pinned package has a wheel.
        python: ["3.11", "3.14"]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      - name: Play a student's day
        run: python -m tests.student_day
