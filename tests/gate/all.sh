#!/usr/bin/env bash
# Run the tests that need the lab, and without QUORATE_TEST_SHORT also those of `make test`. Stop at the first failure.
# At the end, print the number of passed, failed and skipped tests.
# Integration tests and scenarios wait for much of their time. The checks use that time, in the background.
# usage: all.sh [SCENARIO|TIER ...]
set -euo pipefail

CHECKS=(ansible-lint sanity importer interface-tests playbook-tests)
if [ -z "${QUORATE_TEST_SHORT:-}" ]; then CHECKS+=(lint unit older-sanity); fi

cd "$(dirname "$0")/../.."
# The checks run beside the scenarios that tolerate a busy machine.
untimed=$(python -m tests.gate.scenarios list-untimed "$@")
timed=$(python -m tests.gate.scenarios list "$@" --skip="$untimed")
mkdir -p .cache
export QUORATE_TEST_RESULTS=$PWD/.cache/test_results
: >"$QUORATE_TEST_RESULTS"
durations=()
declare -A pids commands

step() {
    local name=$1 started=$SECONDS
    shift
    printf '\n=== %s: %s\n' "$(date +%H:%M:%S)" "$name"
    if ! "$@"; then
        printf '\n%s failed after %d s. To run it alone: %s\n' "$name" $((SECONDS - started)) "${commands[$name]:-$*}" >&2
        python -m tests.gate.sum_up "$QUORATE_TEST_RESULTS"
        exit 1
    fi
    durations+=("$(printf '%5d s  %s' $((SECONDS - started)) "$name")")
}

# Run a command in the background, only while a processor is idle. Its log is .cache/NAME.log.
background() {
    local name=$1
    shift
    commands[$name]=$*
    # set -m gives the command its own process group, so that the trap below can kill it with all its children.
    set -m
    chrt --idle 0 "$@" </dev/null >".cache/$name.log" 2>&1 &
    pids[$name]=$!
    set +m
}
trap 'for pid in "${pids[@]}"; do kill -- "-$pid" 2>/dev/null || true; done' EXIT

# Wait for a command in the background, and show its output so far and from now on.
follow() {
    tail --follow --lines=+1 --pid="${pids[$1]}" ".cache/$1.log" &
    local code=0 tail_pid=$!
    wait "${pids[$1]}" || code=$?
    wait "$tail_pid"
    return "$code"
}

scenario() {
    step "molecule $1" make molecule SCENARIO="$1"
}

step packages make test-packages
step "binaries for integration" make integrated-binaries
if [ $# -gt 0 ]; then step "binaries for scenarios" make tested-binaries; fi
step "image of the hosts" make host-image
background checks make --jobs=2 --output-sync=target --keep-going "${CHECKS[@]}"
# A scenario comes first, because it shuts down the cluster of `make cluster`. That would slow down the integration tests.
for name in $untimed; do scenario "$name"; done
step "unit tests as root" make root-tests
step "integration without deadlines" make untimed-integration
step "integration with deadlines" make timed-integration
step checks follow checks
if [ $# -eq 0 ]; then
    # For make test-next.
    python -m tests.gate.passes checks "$SECONDS"
fi
for name in $timed; do scenario "$name"; done

printf '\n'
printf '%s\n' "${durations[@]}"
python -m tests.gate.sum_up "$QUORATE_TEST_RESULTS"
