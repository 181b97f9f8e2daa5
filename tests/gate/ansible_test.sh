#!/usr/bin/env bash
# Run ansible-test on a copy of the collection.
# usage: ansible_test.sh sanity|units|integration [argument ...]
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)

# ansible-test downloads get-pip.py from a server of the Ansible project, unless it is in this cache.
# Provide a script that uses ensurepip instead, so that only package registries are needed.
cache=$HOME/.ansible/test/cache
mkdir -p "$cache"
for version in 24.2 25.2; do
    sed -e "s/@VERSION@/$version/" -e "s|@SSL_CERT_FILE@|${SSL_CERT_FILE:-}|" "$here/get_pip.py.in" >"$cache/get_pip_${version/./_}.py"
done

# Remove pyenv's shims from PATH. They exist for Python versions that are not installed.
PATH=$(tr : '\n' <<<"$PATH" | grep -v '/shims/*$' | paste -sd :)
copy=$("$here/copy_collection.sh")
cd "$copy"

# ansible-test 2.22 installs a dependency of pylint from GitHub. So that only package registries are needed, 2.21 runs this one test.
if [ "$1" = sanity ] && [[ " $* " != *" --test"* && " $* " != *" --skip-test=pylint "* ]] && [[ $(ansible-test --version) == *" 2.22."* ]]; then
    ansible-test "$@" --skip-test pylint
    environment=$("$here/ansible_environment.sh" 2.21)
    # With the newest Python that 2.21 knows.
    python=$(awk '/^2\.21\./ { print $NF }' "$here/ansible_versions.txt")
    PATH=$environment/bin:$PATH exec ansible-test "$@" --test pylint --python "$python"
fi
exec ansible-test "$@"
