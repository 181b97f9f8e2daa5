#!/bin/sh
# Create or update a virtual environment from a requirements file. Do nothing if it is up to date.
# python.sh chooses the interpreter and the release of ansible-core: the newest one, or that of a version such as 2.18.
# usage: venv.sh FOLDER REQUIREMENTS [VERSION]
set -eu

folder=$1
requirements=$2
here=$(dirname "$0")
found=$("$here/python.sh" "${3:-}")
release=${found%% *}
python=${found#* }
stamp="$folder/.installed"
expected=$( { "$python" -VV; echo "$release"; cat "$requirements"; } | sha256sum)

if [ -x "$folder/bin/python" ] && [ "$(cat "$stamp" 2>/dev/null)" = "$expected" ]; then
    exit 0
fi

if ! "$python" -c 'import ensurepip, venv' 2>/dev/null; then
    # On Debian, these modules are in a separate package.
    package=$(basename "$python")-venv
    echo "Installing $package, which $python needs to create a virtual environment"
    sudo=""
    [ "$(id -u)" = 0 ] || sudo=sudo
    $sudo env DEBIAN_FRONTEND=noninteractive sh -c "apt-get update -qq && apt-get install -qq -y --no-install-recommends $package" >/dev/null
fi

echo "Installing $(grep -c == "$requirements") pinned packages into $folder ..."
# Create the environment again if it belongs to another interpreter.
if ! [ -x "$folder/bin/python" ] || [ "$(readlink -f "$folder/bin/python")" != "$python" ]; then
    "$python" -m venv --clear "$folder"
fi
echo "ansible-core==$release" >"$folder/constraints.txt"
"$folder/bin/python" -m pip install --quiet --disable-pip-version-check --requirement "$requirements" --constraint "$folder/constraints.txt"
echo "$expected" >"$stamp"
