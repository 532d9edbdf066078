#!/usr/bin/env bash
# Gradescope runs this once, as root, when it builds the image. Add what your own checks need at the end.
set -euo pipefail
umask 022
cd "$(dirname "$0")"
[ -d assignment ] || cd /autograder/source
runtime="$(dirname "$PWD")/runtime"

# Answers run as nobody. They must reach Python and the package, so these can't stay beside the solutions.
mkdir -p "$runtime"
cp -R dslab "$runtime/"
python3 -m pip --version || { apt-get update && apt-get install -y python3-pip; }
python3 -m pip install --upgrade --target "$runtime/uv" uv==0.13.15
export PATH="$runtime/uv/bin:$PATH" UV_PYTHON_INSTALL_DIR="$runtime/python" VIRTUAL_ENV="$runtime/venv"

# If the image's Python is too old, as that of Ubuntu 22.04 is, uv downloads one.
uv venv --clear --no-project --python ">=3.11,<3.14" "$VIRTUAL_ENV"
uv pip install --compile-bytecode -r pyproject.toml --extra lab --extra rpc --constraint pins.txt
"$VIRTUAL_ENV/bin/python" -m compileall -q "$runtime/dslab"
chmod -R a+rX,go-w "$runtime"
chmod a+x ..

# Remove this check if uploads run on another kind of machine than this build. Each upload repeats it.
(cd .. && PYTHONPATH="$runtime" "$VIRTUAL_ENV/bin/python" -P -c 'from dslab.grading import autograder; autograder.check_container()')

# For example: uv pip install pandas
