#!/bin/sh
# Print the newest release in ansible_versions.txt that a Python of this machine can run, and the path of this Python.
# With a version such as 2.19, print the release of this version. Without one, PYTHON=path selects the interpreter.
# usage: python.sh [VERSION]
set -eu

wanted=${1:-}
table=$(dirname "$0")/ansible_versions.txt

# Print the real path of an interpreter, if it has this version. The path of a pyenv shim works only with pyenv.
# A Python that was compiled without OpenSSL cannot install packages.
real_path() {
    "$1" -c '
import os, ssl, sys
if "%d.%d" % sys.version_info[:2] != sys.argv[1]: sys.exit(1)
print(os.path.realpath(getattr(sys, "_base_executable", sys.executable)))' "$2" 2>/dev/null
}

find_python() {
    if [ -n "${PYTHON:-}" ]; then
        real_path "$PYTHON" "$1" && return
        [ -n "$wanted" ] || return 1
    fi
    for candidate in "/usr/bin/python$1" "${PYENV_ROOT:-$HOME/.pyenv}/versions/$1".*/bin/python3 "python$1" python3; do
        real_path "$candidate" "$1" && return
    done
    return 1
}

tried=""
while read -r release pythons; do
    case $release in
    "#") continue ;;
    "${wanted:+$wanted.}"*) ;;
    *) continue ;;
    esac
    tried="$tried
  ansible-core $release runs on Python $pythons"
    # The newest release gets its newest Python. A version that is asked for gets its oldest, so that the tests cover both ends.
    [ -n "$wanted" ] || pythons=$(echo "$pythons" | tr ' ' '\n' | tac)
    for version in $pythons; do
        if python=$(find_python "$version"); then
            echo "$release $python"
            exit 0
        fi
    done
done <"$table"

if [ -z "$tried" ]; then
    echo "ansible-core $wanted is not a supported version. Choose one of $table." >&2
elif [ -n "${PYTHON:-}" ] && [ -z "$wanted" ]; then
    echo "PYTHON=$PYTHON cannot run a supported ansible-core. Choose another interpreter, or unset PYTHON.$tried" >&2
else
    echo "No Python for ansible-core${wanted:+ $wanted} is in /usr/bin, in pyenv or on PATH. Install one, or set its path: make PYTHON=/path/to/python3$tried" >&2
fi
exit 1
