"""A real Prometheus reads the metrics of the whole cluster, with the files of the playbook monitoring."""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import pytest
import yaml
from testinfra.host import Host

from tests.cluster.api import decode_field, load_kubeconfig
from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.tls import http_status
from tests.cluster.wait import wait_until, wait_until_empty

pytestmark = pytest.mark.usefixtures("healthy_cluster")

PROMETHEUS = "http://127.0.0.1:19090"
# They depend on the machine of the lab, or on a backup that this scenario does not save.
IGNORED_ALERTS = {"BackupOld", "ClockNotSynchronized", "DiskAlmostFull", "EtcdSnapshotOld"}
# Components return these metrics only after the first event.
AFTER_AN_EVENT = {
    "apiserver_admission_webhook_rejection_count",
    "apiserver_audit_error_total",
    "quorate_backup_has_keys",
    "quorate_backup_time_seconds",
    "quorate_etcd_snapshot_time_seconds",
}


@pytest.fixture(scope="module")
def files(inventory: Path) -> Path:
    assert_ok(run_playbook("monitoring", inventory=inventory))
    assert_unchanged(assert_ok(run_playbook("monitoring", inventory=inventory)))
    return inventory / "monitoring"


def query(path: str) -> Any:
    with urlopen(f"{PROMETHEUS}/api/v1/{path}", timeout=20) as response:  # noqa: S310 - a fixed address
        return json.load(response)["data"]


@pytest.fixture(scope="module")
def prometheus(files: Path, hosts: Mapping[str, Host], tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Prometheus, after it has read all targets twice."""
    # The timer runs every five minutes. Its last file may show components that an earlier test was restarting.
    run_parallel(lambda name: run_command(hosts[name], "systemctl start host-metrics.service"), hosts)
    folder = tmp_path_factory.mktemp("prometheus")
    # The paths of certificates in the file are relative. A shorter interval makes the test shorter.
    configuration = files / "prometheus-test.yml"
    configuration.write_text(
        (files / "prometheus.yml").read_text(encoding="utf-8").replace("scrape_interval: 30s", "scrape_interval: 5s")
    )
    command = ["prometheus", f"--config.file={configuration}", f"--storage.tsdb.path={folder / 'data'}"]
    with (
        (folder / "log").open("w") as log,
        subprocess.Popen([*command, "--web.listen-address=127.0.0.1:19090"], stderr=log) as process,
    ):
        try:
            wait_until("all targets were read", lambda: targets() and "unknown" not in targets().values(), within=120)
            wait_until(
                "rates are known",
                lambda: query("query?query=rate(process_cpu_seconds_total[1m])")["result"],
                within=120,
            )
            yield
        finally:
            process.terminate()
            configuration.unlink()


def targets() -> Mapping[str, str]:
    return {
        f"{one['scrapeUrl']} {one['lastError']}": one["health"]
        for one in query("targets?state=active")["activeTargets"]
    }


@pytest.mark.usefixtures("prometheus")
def test_all_targets_are_up() -> None:
    wait_until_empty(
        "all targets are up", lambda: [name for name, health in targets().items() if health != "up"], within=90
    )


@pytest.mark.usefixtures("prometheus")
def test_healthy_cluster_has_no_alerts() -> None:
    def alerts() -> list[Any]:
        return [
            alert["labels"] for alert in query("alerts")["alerts"] if alert["labels"]["alertname"] not in IGNORED_ALERTS
        ]

    # An alert is pending for some minutes before it fires.
    wait_until_empty("no alert is pending", alerts, within=120)


@pytest.mark.usefixtures("prometheus")
def test_metrics_of_all_alerts_exist(files: Path) -> None:
    rules = [
        rule
        for group in yaml.safe_load((files / "rules.yml").read_text(encoding="utf-8"))["groups"]
        for rule in group["rules"]
    ]
    named = {
        name
        for rule in rules
        for name in re.findall(r"\b[a-z]+_[a-z_]{6,}\b(?!\()", re.sub(r'"[^"]*"', "", rule["expr"]))
    }
    labels = {"error_type", "priority_level"}
    functions = {"histogram_quantile", "min_over_time"}
    # The scenario volumes has Velero.
    named = {name for name in named if not name.startswith("velero_")}
    assert named - labels - functions - AFTER_AN_EVENT - set(query("label/__name__/values")) == set()


@pytest.mark.parametrize("port", [2381, 9100, 10249, 10257])
def test_only_the_certificate_of_monitoring_can_read_metrics(
    files: Path,
    inventory: Path,
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
    tmp_path: Path,
    port: int,
) -> None:
    """The certificate of monitoring can read nothing else, and the proxy refuses even that of the administrator."""
    address = addresses[group_hosts("etcd" if port == 2381 else "masters")[0]]
    monitoring = {"cert": files / "client.crt", "key": files / "client.key"}
    assert http_status(address, port=port, path="/metrics", files=monitoring) == "200"
    assert http_status(address, port=port, path="/configz", files=monitoring) == "403"
    if port == 10257:
        return  # the administrator may read the metrics of controllers
    user = load_kubeconfig(inventory / "admin.kubeconfig")["user"]
    other = {"cert": tmp_path / "tls.crt", "key": tmp_path / "tls.key"}
    other["cert"].write_text(decode_field(user, "client-certificate-data"), encoding="utf-8")
    other["key"].write_text(decode_field(user, "client-key-data"), encoding="utf-8")
    assert http_status(address, port=port, path="/metrics", files=other) == "403"


@pytest.mark.long
@pytest.mark.usefixtures("prometheus")
@pytest.mark.release
def test_dead_member_is_reported_within_three_minutes(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    def firing() -> set[str]:
        return {alert["labels"]["alertname"] for alert in query("alerts")["alerts"] if alert["state"] == "firing"}

    member = hosts[group_hosts("etcd")[0]]
    run_command(member, "systemctl stop etcd")
    try:
        wait_until("EtcdMemberDown fires", lambda: "EtcdMemberDown" in firing(), within=180)
    finally:
        run_command(member, "systemctl start etcd")
