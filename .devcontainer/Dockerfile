FROM debian:bookworm

# For programs in other languages, add golang-go, nodejs, default-jdk-headless, rustc or ruby.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates git procps tzdata etcd-server \
        python3-venv build-essential haproxy chromium-headless-shell \
    && rm -rf /var/lib/apt/lists/*

# No root and no sudo: with the options of devcontainer.json, root could change the host's kernel settings.
RUN useradd --create-home --shell /bin/bash dslab
USER dslab
ENV LANG=C.UTF-8
