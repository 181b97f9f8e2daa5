#!/usr/bin/env bash
# Run all checks and tests. Stop at the first failure. At the end, print the number of passed, failed and skipped tests.
# Scenarios wait for a third of their time. Static checks and tests that may run slowly use that time, in the background.
# usage: all.sh SCENARIO ...
set -euo pipefail

# These scenarios measure no gaps between requests, so the checks run beside them. The smallest clusters come first: they leave most time.
UNTIMED=(single restore members heal default)

cd "$(dirname "$0")/../.."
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
    chrt --idle 0 "$@" >".cache/$name.log" 2>&1 &
    pids[$name]=$!
    set +m
}
trap 'for pid in "${pids[@]}"; do kill -- "-$pid" 2>/dev/null || true; done' EXIT

# Show the log of a command in the background until another command ends.
with_log() {
    local name=$1
    shift
    tail --follow --lines=3 --pid="${pids[$name]}" ".cache/$name.log" &
    local tail_pid=$!
    "$@"
    kill "$tail_pid" 2>/dev/null || true
}

# Wait for a command in the background, and print its output.
finish() {
    local name=$1 code=0
    wait "${pids[$name]}" || code=$?
    cat ".cache/$name.log"
    return "$code"
}

scenario() {
    step "molecule $1" make molecule SCENARIO="$1"
    if [ "$1" = journey ]; then step "molecule journey, installed from git" make molecule SCENARIO=journey INSTALL=git; fi
}

step packages make test-packages
background binaries make tested-binaries host-image
with_log binaries step "binaries for integration" make integrated-binaries
step integration make timed-integration
background checks make --jobs=2 --output-sync=target --keep-going unit playbook-tests interface-tests untimed-integration lint sanity importer
with_log binaries step "binaries and host image" make tested-binaries host-image
for name in "${UNTIMED[@]}"; do
    if [[ " $* " == *" $name "* ]]; then scenario "$name"; fi
done
step checks finish checks
for name in "$@"; do
    if [[ " ${UNTIMED[*]} " != *" $name "* ]]; then scenario "$name"; fi
done

printf '\n'
printf '%s\n' "${durations[@]}"
python -m tests.gate.sum_up "$QUORATE_TEST_RESULTS"
