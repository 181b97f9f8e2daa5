#!/usr/bin/env bash
# Run a command with other versions of ansible-core than that of .venv. Stop at the first version that fails.
# A version that no Python of this machine can run is left out, or fails with STRICT=yes.
# usage: with_ansible.sh "all|oldest|VERSION ..." COMMAND ...
set -euo pipefail

cd "$(dirname "$0")/../.."
supported=$(grep -v '^#' tests/gate/ansible_versions.txt | cut -d . -f 1,2)
case $1 in
all) versions=$(grep -vxF "$(tests/gate/python.sh | cut -d . -f 1,2)" <<<"$supported") ;;
oldest) versions=$(tail -n 1 <<<"$supported") ;;
*) versions=$1 ;;
esac

for version in $versions; do
    if [[ $1 = all || $1 = oldest ]] && [ "${STRICT:-}" != yes ] && ! tests/gate/python.sh "$version" >/dev/null 2>&1; then
        echo "-- ansible-core $version is not tested: no Python of this machine can run it"
        continue
    fi
    environment=$(tests/gate/ansible_environment.sh "$version")
    echo "-- ansible-core $version: ${*:2}"
    PATH=$environment/bin:$PATH "${@:2}"
done
