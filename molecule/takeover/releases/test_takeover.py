"""Take over the cluster and the backup of each release. For one release, each test continues from the state that the previous one left."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster import releases
from tests.cluster.api import Api, connect
from tests.cluster.etcd import all_voters, cluster_id, member_roles
from tests.cluster.hosts import run_command
from tests.cluster.lab_command import ROOT
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook

SECRETS = "/api/v1/namespaces/default/secrets"
MEMBERS = ["m1", "e2", "e3"]
DELAY = 77
# In the first release, all nodes shared the users of these keys.
SHARED_KEYS = ["/etc/kubernetes/kube-proxy/client.key", "/etc/kubernetes/flanneld/etcd-client.key"]

# The variables with which each release builds its cluster.
RELEASES: Mapping[str, Mapping[str, Any]] = {
    "94307ed6": {"etcd_snapshot_spread": DELAY},
    # The takeover turns node_metrics off, which leaves the certificate of the metrics proxy unused.
    "679dc41d": {"etcd_snapshot_randomized_delay": DELAY, "node_metrics": True},
}
# The user keeps the name that the first release had for it.
FORMER_VARIABLE = "--extra-vars=" + json.dumps({"etcd_snapshot_spread": DELAY})


def create_secret(api: Api, name: str) -> None:
    response = api.request(SECRETS, method="POST", body={"metadata": {"name": name}, "data": {"key": "dmFsdWU="}})
    assert response.status == 201, response.text


def assert_healthy(inventory: Path) -> None:
    run = assert_ok(run_playbook("status", "--extra-vars=status_wait=120", inventory=inventory))
    report = json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))
    assert (report["state"], report["findings"]) == ("healthy", []), run.last_lines


@pytest.fixture(scope="module", params=RELEASES)
def api(request: pytest.FixtureRequest, inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Api:
    """A client with the kubeconfig that a release wrote. The release has built the cluster on empty hosts, and saved the Secret `before`."""
    subprocess.run(["lab/clean.sh", inventory], cwd=ROOT, check=True)
    subprocess.run([sys.executable, "-m", "lab", "hosts", f"--inventory={inventory}", "--fresh"], cwd=ROOT, check=True)
    release = releases.extract(request.param, folder=tmp_path_factory.mktemp(request.param), inventory=inventory)
    release.build_programs()
    variables = "--extra-vars=" + json.dumps({**RELEASES[request.param], "addons_coredns_template": str(release.coredns_template())})
    assert_ok(release.run_playbook("site", variables))
    client = connect(release.inventory / "admin.kubeconfig")
    create_secret(client, "before")
    assert_ok(release.run_playbook("backup", variables))
    create_secret(client, "after")
    release.hand_over(inventory)
    return client


def test_site_keeps_the_cluster_and_its_data(api: Api, inventory: Path, etcdctl: Callable[..., str], hosts: Mapping[str, Host]) -> None:
    before = cluster_id(etcdctl, "m1")
    run = assert_ok(run_playbook("site", FORMER_VARIABLE, inventory=inventory))
    assert (cluster_id(etcdctl, "m1"), member_roles(etcdctl, "m1")) == (before, all_voters(MEMBERS))
    assert [api.get(f"{SECRETS}/{name}")["data"] for name in ("before", "after")] == [{"key": "dmFsdWU="}] * 2
    assert "etcd_snapshot_spread is deprecated" in run.flat_output
    assert run_command(hosts["e2"], "systemctl show --value --property=RandomizedDelayUSec etcd-snapshot.timer").strip() == "1min 17s"


@pytest.mark.usefixtures("api")
def test_status_is_healthy_after_one_run(inventory: Path, hosts: Mapping[str, Host]) -> None:
    assert_healthy(inventory)
    # An unused certificate that is still reported is healthy today, and broken when it has expired.
    reported = json.loads(hosts["m1"].file("/var/lib/quorate/certificates.json").content_string)["certificates"]
    assert [path for path in reported if "metrics-proxy" in path or not hosts["m1"].file(path).exists] == []
    assert [path for path in SHARED_KEYS if hosts["m1"].file(path).exists] == []


@pytest.mark.usefixtures("api")
def test_second_run_changes_nothing(inventory: Path) -> None:
    assert_unchanged(assert_ok(run_playbook("site", FORMER_VARIABLE, inventory=inventory)))


def test_backup_of_the_release_is_restored(api: Api, inventory: Path, etcdctl: Callable[..., str]) -> None:
    [snapshot] = (inventory / "snapshots").glob("*.db")
    confirmed = f"--extra-vars=restore_snapshot={snapshot} restore_confirmed=kubernetes"
    assert_ok(run_playbook("restore", FORMER_VARIABLE, confirmed, inventory=inventory))
    assert member_roles(etcdctl, "m1") == all_voters(MEMBERS)
    assert api.get(f"{SECRETS}/before")["data"] == {"key": "dmFsdWU="}
    assert api.request(f"{SECRETS}/after").status == 404
    assert_healthy(inventory)
