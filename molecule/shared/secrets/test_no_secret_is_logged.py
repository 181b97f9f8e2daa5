"""No log, Ansible output or process list contains a secret of the cluster. Each scenario ends with this search."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from lab.inventory import MACHINES
from lab.inventory import read as read_hosts
from tests.cluster.diagnosis import unpack
from tests.cluster.hosts import run_parallel
from tests.cluster.lab_command import ROOT
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.secrets import TEST_SECRET, control_node_secrets, host_secrets, search_files, search_patterns

# The name of strings that the search must find. If they are missing, it did not search everything.
EXPECTED = "expected string"
# How the shell begins that runs a module on a host, as root or with sudo. It lives as long as the module, so the samples of processes have it.
SHELLS = ("/bin/sh -c /usr/bin/python3", "/bin/sh -c echo BECOME-SUCCESS")
# Strings from the journal, from the output at -vvv, and from the list of processes.
EXPECTED_STRINGS = dict.fromkeys(["Journal started", "SSH: EXEC", *SHELLS], EXPECTED)
# The processes of virtual machines cannot be seen from outside. Without containers, the list has only the commands that SSH sends to them.
EXPECTED_WITHOUT_CONTAINERS = {"/bin/sh -c 'sudo -H -S": EXPECTED}

# Returns the places and names of secrets in files of this machine, or in all logs of a host.
Search = Callable[..., set[tuple[str, str]]]


def has_containers(variables: Mapping[str, Mapping[str, Any]]) -> bool:
    return any(values.get("lab_kind") not in MACHINES for values in variables.values())


@pytest.fixture(scope="module")
def search(inventory: Path, hosts: Mapping[str, Host], variables: Mapping[str, Mapping[str, Any]]) -> Search:
    """A function that searches for all secrets of the cluster. It hides them from pytest, which prints the values of fixtures."""
    if os.environ.get("QUORATE_TEST_FILES") and not inventory.exists():
        pytest.skip("the chosen files have not built the cluster of the scenario")
    # Some scenarios stop hosts. Start them again.
    of_lab = Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
    subprocess.run(
        [sys.executable, "-m", "lab", "hosts", f"--inventory={of_lab}"], cwd=ROOT, check=True, capture_output=True
    )
    passphrases = {
        name: str(value)
        for values in variables.values()
        for name, value in values.items()
        if name.endswith("passphrase")
    }
    on_control_node = control_node_secrets(inventory, passphrase=passphrases.get("pki_passphrase", ""))
    secrets = {**host_secrets(hosts), **on_control_node, **passphrases, "the secret of the tests": TEST_SECRET}
    names = search_patterns(secrets) | EXPECTED_STRINGS
    if not has_containers(variables):
        names |= EXPECTED_WITHOUT_CONTAINERS
    return lambda *places, address=None: search_files(names, *places, address=address)


def fail_on_leaks(places: Mapping[str, set[tuple[str, str]]]) -> None:
    """Fail with the places and names of the secrets, if there are any."""
    if leaks := [
        f"{machine}, {place}: {name}"
        for machine, matches in places.items()
        for place, name in sorted(matches)
        if name != EXPECTED
    ]:
        pytest.fail("\n".join(["Logs contain secrets:", *leaks]), pytrace=False)


def test_hosts_log_no_secret(addresses: Mapping[str, str], search: Search) -> None:
    places = run_parallel(lambda name: search(address=addresses[name]), addresses)
    fail_on_leaks(places)
    # The log shipper keeps copies of the journal, so other places can have the strings too.
    assert [name for name in addresses if ("journal: systemd-journald", EXPECTED) not in places[name]] == []


def test_diagnosis_has_no_secret(
    inventory: Path, final_inventory: Path, addresses: Mapping[str, str], search: Search, tmp_path: Path
) -> None:
    """It comes before the search in the output of runs, so that this includes its run."""
    current, names = inventory, list(addresses)
    if final_inventory.exists():
        current = final_inventory
        names = [host.name for host in read_hosts(final_inventory / "hosts.yml")]
    settings = json.dumps({"diagnose_hosts": names, "diagnose_directory": str(tmp_path)})
    run = run_playbook("diagnose", f"--extra-vars={settings}", inventory=current)
    if "No host has been contacted" in run.flat_output and "diagnose_" not in run.flat_output:
        pytest.skip(f"the scenario has left an inventory that every playbook refuses:\n{run.last_lines}")
    assert_ok(run)
    folder = unpack(tmp_path)
    assert list(folder.glob("hosts/*/units.txt")), run.last_lines
    fail_on_leaks({"archive": search(str(folder))})


def test_runs_show_no_secret(search: Search, variables: Mapping[str, Mapping[str, Any]]) -> None:
    """Neither in the output at -vvv nor in the arguments of a process, on hosts and on the control node."""
    records = Path(os.environ["QUORATE_RECORDS_PATH"])
    places = {"control node": search(str(records))}
    fail_on_leaks(places)
    assert places == {"control node": {(str(records / name), EXPECTED) for name in ("output.log", "processes.txt")}}
    # ssh on the control node has the same string, at the end of its arguments.
    commands = (records / "processes.txt").read_text(encoding="utf-8", errors="replace").splitlines()
    assert any(command.startswith(SHELLS) for command in commands) or not has_containers(variables)
