# Puts the course's public site on GitHub Pages. Read dslab/docs/publishing.md before you start it.
# actionlint accepts this workflow, but it has not run on GitHub yet.
name: Publish the course

on:
  workflow_dispatch:
  push:
    branches: [main]

permissions: {}

# Runs take turns, so that an older site cannot replace a newer one.
concurrency:
  group: pages
  cancel-in-progress: false

jobs:
  guard:
    # A push publishes only after the owner has opted in. The other jobs are skipped together with this one.
    if: github.event_name == 'workflow_dispatch' || vars.DSLAB_PUBLISH_ON_PUSH == github.repository
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that this repository may publish
        env:
          GH_TOKEN: ${{ github.token }}
          DSLAB_PUBLIC_SOLUTIONS: ${{ vars.DSLAB_PUBLIC_SOLUTIONS }}
        run: bash .ci/pages guard

  build:
    needs: guard
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      # The image is that of ci.yml, because .ci/install.sh installs Debian's packages.
      # The site's folder is the only one through which files can leave the container.
      - name: Build the site
        run: |
          mkdir "$RUNNER_TEMP/public"
          docker run --rm --init --shm-size 2g --env CI --volume "$PWD":/checkout:ro \
            --volume "$RUNNER_TEMP/public":/public node:22-bookworm bash -ec '
              cp -r /checkout /course
              bash /course/.ci/pages build /public/site'
      - uses: actions/upload-pages-artifact@v5
        with:
          path: ${{ runner.temp }}/public/site
          include-hidden-files: true

  # Only this job may write to Pages, and it runs none of the course's code.
  deploy:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
