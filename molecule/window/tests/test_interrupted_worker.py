"""The upgrade of the first worker is blocked, fails, loses the host and is killed, before it succeeds."""

from __future__ import annotations

import json
import re
import threading

import pytest
import yaml

from lab.versions import CURRENT, PREVIOUS
from tests.cluster import applications
from tests.cluster.hosts import run_command, service_properties
from tests.cluster.lab_command import run_lab_command
from tests.cluster.node_states import list_cordoned, list_not_ready, read_kubelet_versions
from tests.cluster.playbook import assert_ok, kill_playbook_at, run_playbook
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import NAMESPACE

API_SERVER = "kube-apiserver.service"
WORKERS = {"w1", "w2", "w3"}


def select_old_nodes(api):
    return {name for name, version in read_kubelet_versions(api).items() if version == PREVIOUS["kubernetes"]}


@pytest.fixture
def crashing_api_server(hosts):
    """The API server of the last master exits after each start."""
    add_flag = f"sed -i 's,^ExecStart=.*/kube-apiserver,& --no-such-flag,' /etc/systemd/system/{API_SERVER}"
    run_command(hosts["m3"], f"{add_flag} && systemctl daemon-reload && systemctl restart --no-block {API_SERVER}")
    wait_until(
        "the crash loop of the API server",
        lambda: service_properties(hosts["m3"])[API_SERVER]["ActiveState"] != "active",
        within=30,
    )


@pytest.fixture
def blocking_budget(kubectl):
    """A PodDisruptionBudget that allows no eviction. Its applications go afterwards, so that later drains are short."""
    patch = json.dumps({"spec": {"minAvailable": 3}})
    kubectl("patch", "poddisruptionbudget", "web", f"--namespace={NAMESPACE}", "--type=merge", f"--patch={patch}")
    yield
    kubectl("delete", f"--filename={applications.MANIFEST}")


@pytest.mark.release
@pytest.mark.usefixtures("budgeted_applications", "blocking_budget", "crashing_api_server")
def test_upgrade_repairs_an_api_server_and_stops_at_a_budget(api, upgrade, server_versions):
    run = upgrade("--extra-vars=workers_drain_timeout=20")
    assert run.code != 0, run.output
    pod, cause = rf"{NAMESPACE}/web-\S+", f"PodDisruptionBudget {NAMESPACE}/web allows no disruption"
    assert re.search(rf"Pod {pod} on \w+ cannot be evicted now: {cause}", run.flat_output), run.output
    assert re.search(rf"pod {pod}: {cause}", run.flat_output), run.last_lines
    blocked = {name for name in WORKERS if f"{name}: The nodes could not be drained" in run.flat_output}
    assert blocked == {"w1"}, run.last_lines
    assert set(server_versions().values()) == {CURRENT["kubernetes"]}
    assert select_old_nodes(api) == WORKERS
    assert list_cordoned(api) == []


@pytest.mark.release
@pytest.mark.parametrize(
    ("uncordon", "cordoned", "flags", "cause"),
    [
        pytest.param(
            "false", ["w1"], {"config-dir": "/no-such-file"}, "/no-such-file: no such file", id="kubelet does not start"
        ),
        # With the kubeconfig of another component, kubelet runs but cannot update its node.
        pytest.param(
            "true",
            [],
            {"kubeconfig": "/etc/kubernetes/kube-proxy/kubeconfig"},
            "Node w1 has not reported since",
            id="kubelet does not report",
        ),
    ],
)
def test_failed_worker_is_rolled_back_and_uncordoned_on_request(uncordon, cordoned, flags, cause, api, upgrade):
    extra_vars = [f"--extra-vars=upgrade_uncordon_failed={uncordon}", "--extra-vars=workers_ready_timeout=30"]
    run = upgrade(*extra_vars, w1={"workers_kubelet_flags": flags})
    assert run.code != 0, run.output
    messages = ["w1: kubelet did not become ready", "it runs again", cause, "To continue, run this command"]
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    assert select_old_nodes(api) == WORKERS
    assert list_cordoned(api) == cordoned
    assert list_not_ready(api) == []


@pytest.mark.release
def test_worker_that_fails_during_drain_is_reported(inventory, api, tmp_path):
    is_off, hook = tmp_path / "is_off", tmp_path / "after_drain.yml"
    # The node has no pods left to evict. Without this hook, the run could restart its kubelet before the power is cut.
    wait = {"name": "Wait until w1 is off", "ansible.builtin.wait_for": {"path": str(is_off)}}
    hook.write_text(yaml.safe_dump([{**wait, "delegate_to": "localhost"}]), encoding="utf-8")
    hooks = json.dumps({"cluster_hooks": {"after_drain": str(hook)}})

    def kill_worker():
        wait_until("a cordoned node", lambda: list_cordoned(api) == ["w1"], within=180)
        run_lab_command("kill", "w1")
        is_off.touch()

    killer = threading.Thread(target=kill_worker)
    killer.start()
    run = run_playbook("upgrade", f"--extra-vars={hooks}", inventory=inventory)
    killer.join()
    run_lab_command("start", "w1")
    assert run.code != 0, run.output
    assert "w1: The connection to this host was lost" in run.flat_output, run.last_lines
    assert "To continue, run this command" in run.flat_output, run.last_lines
    assert select_old_nodes(api) == WORKERS
    wait_until_empty("all nodes ready", lambda: list_not_ready(api), within=120)


def test_run_for_one_worker_uncordons_it_after_a_killed_run(inventory, api):
    kill_playbook_at("upgrade", "--limit=w1", inventory=inventory, task="Uncordon the node", line="TASK")
    wait_until_empty(
        "a ready node with the new version",
        lambda: [*(select_old_nodes(api) - {"w2", "w3"}), *list_not_ready(api)],
        within=60,
    )
    assert list_cordoned(api) == ["w1"]
    assert_ok(run_playbook("upgrade", "--limit=w1", inventory=inventory))
    assert select_old_nodes(api) == {"w2", "w3"}
    assert list_cordoned(api) == []
