#!/usr/bin/env bash
# Run Molecule scenarios one after another. Stop at the first failure, and keep its hosts for debugging.
# usage: molecule.sh SCENARIO ...
set -euo pipefail

cd "$(dirname "$0")/../.."
# By default, Molecule searches extensions/ for the scenarios of a collection.
export MOLECULE_GLOB="molecule/*/molecule.yml"
# Borders would wrap long messages.
export MOLECULE_COMMAND_BORDERS=false
for scenario in "$@"; do
    started=$SECONDS
    # Delete Molecule's state of an earlier failure, so that it creates the hosts again.
    molecule reset --scenario-name "$scenario" >/dev/null
    if ! molecule test --destroy=never --scenario-name "$scenario"; then
        echo "The hosts of scenario $scenario are kept for debugging. 'make destroy' removes them." >&2
        exit 1
    fi
    molecule destroy --scenario-name "$scenario"
    python -m tests.gate.passes "$scenario" $((SECONDS - started))
done
