# shellcheck shell=bash
# Installs the programs that the stages of .ci/run and .ci/pages need, unless they are there already.

TOOLS=${DSLAB_CI_TOOLS:-${XDG_CACHE_HOME:-$HOME/.cache}/dslab-ci}
PYTHON=$(python3 -c 'import sys; print(sys.executable)')  # uv takes a version manager's stub for something else

has() { command -v "$1" >/dev/null 2>&1; }

install_debian_packages() {
    local program packages=()
    for program in chromium chromium-headless-shell git npm openssl; do
        has "$program" || packages+=("$program")
    done
    "$PYTHON" -c 'import ensurepip' 2>/dev/null || packages+=(python3-venv)
    has cc || packages+=(gcc libc6-dev)
    has node || packages+=(nodejs)
    has ruby || packages+=(ruby)
    has nc.openbsd || packages+=(netcat-openbsd)
    has etcd || packages+=(etcd-server)
    has haproxy || has /usr/sbin/haproxy || packages+=(haproxy)
    has firefox-esr || has firefox || packages+=(firefox-esr)
    has WebKitWebDriver || packages+=(webkit2gtk-driver)
    has Xvfb || packages+=(xvfb)
    fc-list 2>/dev/null | grep -i dejavu >/dev/null || packages+=(fontconfig fonts-dejavu-core)

    if [ ${#packages[@]} -eq 0 ]; then return; fi
    if [ "$EUID" -ne 0 ] || ! has apt-get; then
        echo "Tests that need these packages of Debian will fail until you install them: ${packages[*]}" >&2
        return
    fi
    echo "Installing ${packages[*]}"
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
}

# One test sets up with uv, another without.
install_uv() {
    export PATH=$TOOLS/bin:$PATH:$HOME/.local/bin
    if uv --version >/dev/null 2>&1; then return; fi
    "$PYTHON" -m venv --clear "$TOOLS/uv"
    "$TOOLS/uv/bin/pip" install --quiet --disable-pip-version-check \
        "uv==$("$PYTHON" -c 'from dslab.commands.setup.fetched_uv import UV_VERSION; print(UV_VERSION)')"
    mkdir -p "$TOOLS/bin"
    ln -sf "$TOOLS/uv/bin/uv" "$TOOLS/bin/uv"
    hash -r
}

# install_command NAME VERSION gives a command an environment of its own. The link comes last, and marks it as whole.
install_command() {
    local folder=$TOOLS/$1-$2
    export PATH=$PATH:$folder/bin
    if has "$1"; then return; fi
    echo "Installing $1 $2"
    rm -rf "$folder"
    uv venv --quiet --python "$PYTHON" "$folder/environment"
    uv pip install --quiet --python "$folder/environment" "$1==$2"
    uv pip uninstall --quiet --python "$folder/environment" rfc3987-syntax  # optional; a second for each start
    mkdir "$folder/bin"
    ln -s "$folder/environment/bin/$1" "$folder/bin/$1"
}

# install_python VERSION provides $TOOLS/pythonVERSION/bin/python.
install_python() {
    local folder=$TOOLS/python$1
    if [ -e "$folder/installed" ] && [ -x "$folder/bin/python" ]; then return; fi
    echo "Installing Python $1"
    rm -rf "$folder"
    if has micromamba; then
        micromamba create --quiet --yes --prefix "$folder" --override-channels --channel conda-forge "python=$1"
    else
        uv venv --quiet --no-project --python "$1" "$folder"
    fi && touch "$folder/installed"
}

# install_oldest_python FOLDER provides FOLDER/bin/python. uv has no build of that version. conda-forge's also lacks
# constants of Linux, as students' Pythons from conda do. Its pip fetches the set-up's uv, so it is pinned too.
install_oldest_python() {
    if [ -e "$1/installed" ] && [ -x "$1/bin/python" ]; then return; fi
    if ! has micromamba; then
        echo "This stage needs Python $OLDEST_PYTHON from conda-forge. Install micromamba, which fetches it." >&2
        return 1
    fi
    echo "Installing Python $OLDEST_PYTHON"
    rm -rf "$1"
    micromamba create --quiet --yes --prefix "$1" --override-channels --channel conda-forge \
        "python==$OLDEST_PYTHON" pip==26.2.1
    touch "$1/installed"
}

# Debian has no package of Firefox's driver.
install_geckodriver() {
    local folder=$TOOLS/geckodriver
    export PATH=$PATH:$folder/bin
    if geckodriver --version >/dev/null 2>&1; then return; fi
    if ! has micromamba; then
        echo "The test in Firefox will fail until you install geckodriver, or micromamba to fetch it." >&2
        return
    fi
    echo "Installing geckodriver"
    rm -rf "$folder"
    micromamba create --quiet --yes --prefix "$folder" --override-channels --channel conda-forge geckodriver
}

# Debian's Go is too old for the stores in tests/builds.
install_go() {
    local folder=$TOOLS/go
    export PATH=$PATH:$folder/bin
    if go version >/dev/null 2>&1; then return; fi
    if ! has micromamba; then
        echo "The tests in Go will be skipped until you install it, or micromamba to fetch it." >&2
        return
    fi
    echo "Installing Go"
    rm -rf "$folder"
    micromamba create --quiet --yes --prefix "$folder" --override-channels --channel conda-forge go-nocgo
}

# pyenv builds Python without profile-guided optimisation. conda-forge's build of the same version runs the tests sooner.
# If this makes no .venv, the test command makes one from python3.
install_optimised_environment() {
    local version
    if [ -e .venv ] || ! has micromamba; then return; fi
    if "$PYTHON" -m sysconfig | grep -e --enable-optimizations >/dev/null; then return; fi
    version=$("$PYTHON" -c 'import sysconfig; print(sysconfig.get_python_version())')
    install_uv && install_python "$version" && "$TOOLS/python$version/bin/python" -c \
        'from dslab.commands.setup.environment import Environment; Environment(quick_tests=True).ensure()' &&
        spare_garbage_collections ".venv/lib/python$version/site-packages"
}

# The tests start many short processes. With Python's defaults, each spends up to a third of its time searching
# its modules for garbage, while it imports them and when it ends. The last search stays if a file is still open or
# warnings are asked for, since it flushes that file and warns. Stages with their own environment keep the defaults.
spare_garbage_collections() {
    local is_needed='sys.warnoptions or any(map(os.path.isfile, range(3, 256)))'  # the numbers are descriptors
    cat >"$1/dslab_ci.pth" <<END
import gc; gc.set_threshold(20_000, 5, 5)
import atexit, gc, os, sys; atexit.register(lambda gc, os, sys: $is_needed or gc.freeze(), gc, os, sys)
END
}

# No test of a landing needs these, whose dependencies are not pinned.
install_peers() {
    install_uv
    install_command nbgrader 0.9.6  # our grader must agree with it, and it pins other versions
    install_command sslyze 6.3.1    # scans our TLS server; it is under the AGPL, and is only called as a command
}

# install_environment [tests=True] provides .venv, with the packages of all tests if asked.
install_environment() {
    "$PYTHON" -c "from dslab.commands.setup.environment import Environment; Environment(${1-}).ensure()"
}

install_test_programs() {
    local version
    install_debian_packages
    if has npm; then "$PYTHON" -c 'from dslab.commands.test import install_packages; install_packages()'; fi
    install_geckodriver
    install_go
    install_uv
    for version in 3.12 3.13; do    # a run has one digest on every Python
        "$PYTHON" -c "from dslab.commands.components import pythons; raise SystemExit('$version' not in pythons())" ||
            uv python install "$version" || true
    done
}
