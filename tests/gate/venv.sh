#!/bin/sh
# Create or update a virtual environment from a requirements file. Do nothing if it is up to date.
# python.sh chooses the interpreter and the release of ansible-core: the newest one, or that of a version such as 2.19.
# usage: venv.sh FOLDER REQUIREMENTS [VERSION]
set -eu

folder=$1
requirements=$2
here=$(dirname "$0")
found=$("$here/python.sh" "${3:-}")
release=${found%% *}
python=${found#* }
stamp="$folder/.installed"
expected=$( { "$python" -VV; echo "$release"; cat "$requirements"; } | cksum)

if [ -x "$folder/bin/python" ] && [ "$(cat "$stamp" 2>/dev/null)" = "$expected" ]; then
    exit 0
fi

export PIP_CACHE_DIR="${PIP_CACHE_DIR:-$HOME/.cache/quorate/pip}"

create_environment() {
    if "$python" -c 'import ensurepip' 2>/dev/null; then
        "$python" -m venv --clear "$folder"
        return
    fi
    # Debian and Ubuntu have ensurepip in a separate package, which only root may install. Anybody may unpack their wheel of pip.
    package=$(cd "$here/../.." && "$python" -m lab.apt python3-pip-whl)
    wheel=$(echo "$package"/usr/share/python-wheels/pip-*.whl)
    "$python" -m venv --clear --without-pip "$folder"
    "$folder/bin/python" "$wheel/pip" install --quiet --no-index "$wheel"
}

echo "Installing $(grep -c == "$requirements") pinned packages into $folder ..."
# Create the environment again if it is incomplete, or belongs to another interpreter.
if ! [ -x "$folder/bin/pip" ] || [ "$(readlink -f "$folder/bin/python")" != "$python" ]; then
    create_environment
fi
echo "ansible-core==$release" >"$folder/constraints.txt"
"$folder/bin/python" -m pip install --quiet --disable-pip-version-check --requirement "$requirements" --constraint "$folder/constraints.txt"
echo "$expected" >"$stamp"
