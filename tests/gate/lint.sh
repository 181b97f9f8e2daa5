#!/usr/bin/env bash
# Run all linters except ansible-lint. Continue after a failure, so that one run reports all problems.
set -uo pipefail

cd "$(dirname "$0")/../.." || exit
root=$PWD
failed=()

check() {
    local name=$1
    shift
    echo "-- $name"
    "$@" || failed+=("$name")
}

types() {
    # Check plugins under ansible_collections, because they import each other by that name.
    # Use a separate cache. Running mypy by hand without MYPYPATH would break it.
    local -x MYPYPATH=collections MYPY_CACHE_DIR=.cache/mypy
    mypy -p ansible_collections.quorate.kubernetes.plugins -p lab -m tests.gate.next_scenarios
    local code=$?
    find extensions roles -name '*.py' -exec mypy {} + && return $code
}

documentation() {
    if ! find plugins/modules -name '*.py' | grep -q .; then return; fi
    ANSIBLE_COLLECTIONS_PATH=$root/collections antsibull-docs lint-collection-docs --plugin-docs --skip-rstcheck \
        --validate-collection-refs self .
}

check ruff ruff check .
check "ruff format" ruff format --check .
check mypy types
check yamllint yamllint --strict .
check antsibull-changelog antsibull-changelog lint
check antsibull-docs documentation

if [ ${#failed[@]} -gt 0 ]; then
    printf 'Lint failed: %s\n' "${failed[*]}" >&2
    exit 1
fi
