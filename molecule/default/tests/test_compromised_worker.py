"""A compromised worker returns falsified results to Ansible. It gets no secrets of other hosts, and cannot change them."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml
from testinfra.host import Host

from tests.cluster import ssh
from tests.cluster.hosts import SCRIPTS, changed_items, managed_state, run_command, run_parallel
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.secrets import control_node_secrets, host_secrets, search_files, search_patterns

pytestmark = pytest.mark.usefixtures("healthy_cluster")

FOLDER = "/usr/local/lib/compromised"
KUBELET = "/etc/kubernetes/kubelet/config.yaml"


@pytest.fixture(autouse=True)
def _injected_facts(monkeypatch: pytest.MonkeyPatch) -> None:
    """Each fact is a variable, as with the defaults of Ansible, whichever configuration the scenario has."""
    monkeypatch.setenv("ANSIBLE_INJECT_FACT_VARS", "true")


@pytest.fixture(scope="module")
def compromised(group_hosts: Callable[[str], list[str]]) -> str:
    return group_hosts("workers")[-1]


@pytest.fixture
def falsify_results(
    inventory: Path, hosts: Mapping[str, Host], compromised: str, addresses: Mapping[str, str], tmp_path: Path
) -> Iterator[Callable[[Any], Path]]:
    """A function that sets the falsified module results, and returns the inventory that connects to the compromised worker."""
    run_command(hosts[compromised], f"mkdir -p {FOLDER}")
    ssh.pipe_file(
        addresses[compromised],
        file=SCRIPTS / "fake_python.py",
        command=f"(echo '#!/usr/bin/python3' && cat) >{FOLDER}/python && chmod 700 {FOLDER}/python",
    )
    linked_inventory = link_inventory(inventory, tmp_path / "inventory", exclude=["hosts.yml"])
    groups = yaml.safe_load((inventory / "hosts.yml").read_text(encoding="utf-8"))
    groups["workers"]["hosts"][compromised] = {
        **groups["workers"]["hosts"][compromised],
        "ansible_python_interpreter": f"{FOLDER}/python",
    }
    (linked_inventory / "hosts.yml").write_text(yaml.safe_dump(groups), encoding="utf-8")

    def set_results(false_results: Any) -> Path:
        (tmp_path / "false_results.json").write_text(json.dumps(false_results), encoding="utf-8")
        ssh.pipe_file(
            addresses[compromised], file=tmp_path / "false_results.json", command=f"cat >{FOLDER}/false_results.json"
        )
        return linked_inventory

    yield set_results
    run_command(hosts[compromised], f"rm -rf {FOLDER}")


def test_worker_gets_no_secrets_of_other_hosts(
    falsify_results: Callable[[Any], Path],
    compromised: str,
    inventory: Path,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
) -> None:
    """The worker claims to be a master and a healthy etcd member, and returns facts with the names of variables."""
    other_hosts = {name: host for name, host in hosts.items() if name != compromised}
    before = run_parallel(lambda name: managed_state(hosts[name]), other_hosts)
    observation = {
        "platform": {"hostname": group_hosts("masters")[0]},
        "etcd": {"free": 10**12, "trouble": "", "quorum": True, "member": "1", "cluster": "1", "sd_card": False},
        "objects": {"access": None},
    }
    variables = {
        "workers_kubelet_unit_template": str(inventory / "pki/kubernetes/ca.key"),
        "masters_pki_directory": FOLDER,
        "ansible_connection": "local",
        "cluster_topology": {},
        "inventory_dir": FOLDER,
    }
    falsified_inventory = falsify_results(
        {"host_facts": {"ansible_facts": {"host_observation": observation, **variables}}}
    )
    # Delete a file, so that the run has to change this host and sends more than the module that reads facts.
    run_command(hosts[compromised], f"rm {KUBELET}")
    run = assert_ok(run_playbook("site", inventory=falsified_inventory))
    assert [name for name, count in run.changed.items() if count] == [compromised], run.last_lines
    assert hosts[compromised].file(KUBELET).exists
    assert_ok(
        run_playbook(
            "backup", "--extra-vars=pki_archive_passphrase=a-passphrase-of-the-test", inventory=falsified_inventory
        )
    )
    secrets = search_patterns({**control_node_secrets(inventory), **host_secrets(other_hosts)})
    found = search_files(
        {**secrets, "ANSIBLE_MODULE_ARGS": "what Ansible sends"}, f"{FOLDER}/sent", address=addresses[compromised]
    )
    assert found == {(f"{FOLDER}/sent", "what Ansible sends")}
    assert {
        item
        for _name, item in changed_items(before, run_parallel(lambda name: managed_state(hosts[name]), other_hosts))
        # The backup and the history are recorded there.
        if not any(part in item for part in ("snapshots", "/quorate/history/", "/quorate/records.json"))
    } == set()


def test_invalid_data_of_a_host_stops_the_run_before_any_change(
    falsify_results: Callable[[Any], Path], compromised: str, hosts: Mapping[str, Host]
) -> None:
    before = run_parallel(lambda name: managed_state(hosts[name]), hosts)
    run = run_playbook(
        "site",
        inventory=falsify_results(
            {"host_facts": {"ansible_facts": {"host_observation": {"components": {"kubelet": "rm -rf /"}}}}}
        ),
    )
    assert run.code != 0
    assert f"fatal: [{compromised}]: FAILED!" in run.flat_output, run.last_lines
    assert "This host returned invalid data (observation.components['kubelet'] is not a mapping)" in run.flat_output
    changed = changed_items(before, run_parallel(lambda name: managed_state(hosts[name]), hosts))
    assert {item for _name, item in changed if not item.startswith(FOLDER)} == set()
