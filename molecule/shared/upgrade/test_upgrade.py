"""Upgrade a cluster under load to the version of the inventory, without an interruption for its clients."""

from __future__ import annotations

import contextlib
import json
import re
import ssl
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from lab import versions as lab_versions
from tests.cluster import applications
from tests.cluster.api import Api
from tests.cluster.availability import UPGRADE_LOAD, readiness_checks, run_probes
from tests.cluster.etcd import endpoint_status, find_leader, liveness_checks
from tests.cluster.gap import explain_gap
from tests.cluster.history_probe import HistoryProbe
from tests.cluster.hooks import hook_calls, write_hooks
from tests.cluster.hosts import (
    changed_items,
    count_starts,
    managed_state,
    run_parallel,
    service_properties,
    start_times,
)
from tests.cluster.monitor import AvailabilityMonitor
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, module_counts, run_playbook
from tests.cluster.probe import ProbeProcess, is_leader_change
from tests.cluster.secrets import control_node_secrets, secrets_in_text
from tests.cluster.workload import Workload

KUBERNETES = lab_versions.DEFAULT["kubernetes"]
ETCD = lab_versions.ETCD[lab_versions.minor(KUBERNETES)]
# A master reads the applications before the first drain, after that of each of the five nodes, and at the end.
APPLICATION_READS = 7
MAX_MODULES = 30 + APPLICATION_READS
# Caches of file digests. Check mode updates them too.
CACHE_FILES = ("/var/lib/quorate/digests.json", "/var/lib/quorate/artifact_digests.json")


@pytest.fixture(scope="module")
def apps(workload: Workload, api: Api, kubectl: Callable[..., str]) -> applications.Applications:
    """The deployed applications, all of them ready."""
    apps = applications.Applications(api=api, kubectl=kubectl, image=workload.image)
    apps.deploy()
    return apps


@pytest.fixture(scope="module")
def monitors(
    api: Api, etcd_client: ssl.SSLContext, addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]]
) -> dict[str, AvailabilityMonitor]:
    """Monitors for the API servers and the etcd members."""
    return {
        "API servers": AvailabilityMonitor(readiness_checks(api, addresses, group_hosts("masters"))),
        "etcd members": AvailabilityMonitor(liveness_checks(addresses, group_hosts("etcd"), client=etcd_client)),
    }


Versions = Callable[[], Mapping[str, set[str]]]


@pytest.fixture(scope="module")
def versions(
    api: Api, addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]], etcdctl: Callable[..., str]
) -> Versions:
    """A function that returns the running versions of kubelets, API servers and etcd."""

    def running_versions() -> dict[str, set[str]]:
        servers = [
            api.at_server(f"https://{addresses[name]}:{api.port}").get("/version")["gitVersion"]
            for name in group_hosts("masters")
        ]
        members = [endpoint_status(etcdctl, name)["version"] for name in group_hosts("etcd")]
        return {
            "kubelets": {
                node["status"]["nodeInfo"]["kubeletVersion"].lstrip("v") for node in api.get("/api/v1/nodes")["items"]
            },
            "API servers": {version.lstrip("v") for version in servers},
            "etcd members": set(members),
        }

    return running_versions


def lease_transitions(api: Api) -> dict[str, int]:
    """How often the lease of each controller has changed its holder."""
    path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/"
    return {
        name: api.get(path + name)["spec"]["leaseTransitions"] for name in ("kube-controller-manager", "kube-scheduler")
    }


def restarted_components(step: Mapping[str, Any]) -> list[str]:
    """The components that a planned step restarts. A step can also change only files of other components."""
    return [name for name, action in step["actions"].items() if action in ("restart", "start", "stop")]


@pytest.fixture(scope="module")
def planned_steps(
    inventory: Path,
    hosts: Mapping[str, Host],
    apps: applications.Applications,
    tmp_path_factory: pytest.TempPathFactory,
) -> list[dict[str, Any]]:
    """The steps that check mode plans. Check mode changes nothing, and shows no secret."""
    apps.wait_until_ready(within=60)
    before = run_parallel(lambda name: managed_state(hosts[name]), hosts)
    path = tmp_path_factory.mktemp("plan") / "plan.json"
    extra = f"--extra-vars=cluster_version={KUBERNETES} upgrade_plan_file={path}"
    run = assert_ok(run_playbook("upgrade", "--check", "--diff", extra, inventory=inventory))
    after = run_parallel(lambda name: managed_state(hosts[name]), hosts)
    assert {(name, item) for name, item in changed_items(before, after) if item not in CACHE_FILES} == set()
    assert secrets_in_text(run.output, control_node_secrets(inventory)) == set()
    return list(json.loads(path.read_text(encoding="utf-8")))


@dataclass(frozen=True)
class Measurements:
    """What the clients and monitors observed during the upgrade."""

    run: Run
    probes: Mapping[str, ProbeProcess]
    monitors: Mapping[str, AvailabilityMonitor]
    application_monitor: AvailabilityMonitor
    restarted: Mapping[str, Mapping[str, float]]
    start_counts: Mapping[tuple[str, str], int]
    restarted_by_systemd: Mapping[str, set[str]]
    leader: str
    lease_changes: Mapping[str, int]
    history_violations: list[str]


def service_start_times(hosts: Mapping[str, Host]) -> dict[str, dict[str, float]]:
    """The start time of each service on each host, in microseconds of the monotonic clock that all lab hosts share."""
    found = run_parallel(lambda name: start_times(hosts[name]), hosts)
    return {name: {unit: float(at) for unit, at in services.items()} for name, services in found.items()}


def services_restarted_by_systemd(hosts: Mapping[str, Host]) -> dict[str, set[str]]:
    """Services that systemd restarted after the run did. A controller exits if it loses its lease on a busy machine."""
    found = run_parallel(lambda name: service_properties(hosts[name]), hosts)
    return {
        name: {unit.removesuffix(".service") for unit, properties in services.items() if int(properties["NRestarts"])}
        for name, services in found.items()
    }


@pytest.fixture(scope="module")
def measured(
    inventory: Path,
    report: Callable[[str], None],
    api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    node_names: list[str],
    group_hosts: Callable[[str], list[str]],
    monitors: dict[str, AvailabilityMonitor],
    history: HistoryProbe,
    versions: Versions,
    planned_steps: list[dict[str, Any]],
    etcdctl: Callable[..., str],
    tmp_path_factory: pytest.TempPathFactory,
) -> Measurements:
    """Upgrade the cluster under load, and record what clients and monitors observe."""
    assert planned_steps
    assert versions()["etcd members"] != {ETCD}
    old_transitions, old_start_times, start_timestamp = lease_transitions(api), service_start_times(hosts), time.time()
    old_leader = find_leader(etcdctl, group_hosts("etcd"))
    counted_services = [(name, "etcd") for name in group_hosts("etcd")] + [
        (name, "kube-apiserver") for name in group_hosts("masters")
    ]
    with run_probes(api, addresses, node_names, **UPGRADE_LOAD) as probes, contextlib.ExitStack() as stack:
        through = probes[group_hosts("workers")[0]].api
        application_monitor = AvailabilityMonitor(
            {
                "web": lambda: applications.ready_replicas(through) >= applications.MIN_AVAILABLE,
                "DNS": lambda: applications.ready_replicas(through, applications.DNS_DEPLOYMENT) >= 1,
            },
            every=0.5,
        )
        for monitor in (*monitors.values(), application_monitor):
            stack.enter_context(monitor)
        history.start()
        hooks = write_hooks(tmp_path_factory.mktemp("hooks"))
        run = run_playbook("upgrade", f"--extra-vars=cluster_version={KUBERNETES}", hooks, inventory=inventory)
    for name, probe in probes.items():
        report(
            f"{name}: {probe.result.reads} reads, {len(probe.result.acknowledged_writes)} writes, {len(probe.result.retried)} repeated, "
            f"longest gap between two writes {probe.result.gap}"
        )
    longest_gap = max((probe.result.gap for probe in probes.values()), key=lambda gap: gap.seconds)
    report("\n  ".join([f"the journals in the gap of {longest_gap.seconds:.2f} s:", *explain_gap(longest_gap, hosts)]))
    for name, monitor in monitors.items():
        report(
            f"{name}: unavailable at the same time: {monitor.most_unavailable}; "
            + ", ".join(f"{component} {seconds:.1f} s until {end}" for component, end, seconds in monitor.outages)
        )
    assert run.code == 0, run.last_lines
    after = service_start_times(hosts)
    lease_changes = {name: number - old_transitions[name] for name, number in lease_transitions(api).items()}
    report("new holders of leases: " + ", ".join(f"{name} {number}" for name, number in lease_changes.items()))
    return Measurements(
        run=run,
        probes=probes,
        monitors=monitors,
        application_monitor=application_monitor,
        restarted={
            name: {unit: at for unit, at in after[name].items() if at != old_start_times[name].get(unit)}
            for name in after
        },
        start_counts=run_parallel(
            lambda service: count_starts(hosts[service[0]], f"{service[1]}.service", start_timestamp), counted_services
        ),
        restarted_by_systemd=services_restarted_by_systemd(hosts),
        leader=old_leader,
        lease_changes=lease_changes,
        history_violations=history.finish(),
    )


@pytest.mark.usefixtures("measured")
def test_all_components_have_the_new_version(versions: Versions) -> None:
    assert versions() == {"kubelets": {KUBERNETES}, "API servers": {KUBERNETES}, "etcd members": {ETCD}}


@pytest.mark.usefixtures("measured")
def test_coredns_has_the_new_version(api: Api) -> None:
    deployment = api.get(applications.DNS_DEPLOYMENT)
    images = [container["image"] for container in deployment["spec"]["template"]["spec"]["containers"]]
    assert images == [f"registry.k8s.io/coredns/coredns:v{lab_versions.COREDNS[lab_versions.minor(KUBERNETES)]}"]
    assert (
        deployment["status"]["updatedReplicas"]
        == deployment["status"]["readyReplicas"]
        == deployment["spec"]["replicas"]
    )


def test_snapshot_is_saved_before_the_first_restart(inventory: Path, measured: Measurements) -> None:
    saved = max(path.stat().st_mtime for path in (inventory / "snapshots").glob("*.db"))
    boot_time = time.time() - time.monotonic()
    assert saved < min(at for restarted in measured.restarted.values() for at in restarted.values()) / 1e6 + boot_time


def test_no_request_fails_and_no_write_is_lost(measured: Measurements) -> None:
    failed = {
        name: [problem for problem in probe.result.retried if not is_leader_change(problem)]
        for name, probe in measured.probes.items()
    }
    assert {name: problems for name, problems in failed.items() if problems} == {}
    # During the change of the etcd leader, etcd drops writes in progress and returns an error at once or after 7 s. Clients then retry.
    # The leader changes once, so each node may have at most one such error.
    assert [problem for probe in measured.probes.values() for problem in probe.result.failed] == []
    assert {
        name: probe.result.retried for name, probe in measured.probes.items() if len(probe.result.retried) > 1
    } == {}
    assert {name: probe.result.lost for name, probe in measured.probes.items() if probe.result.lost} == {}


def test_clients_see_one_consistent_history(measured: Measurements) -> None:
    assert measured.history_violations == []


def test_at_most_one_server_is_unavailable_at_a_time(measured: Measurements) -> None:
    assert all(number > 100 for monitor in measured.monitors.values() for number in monitor.samples.values())
    assert {
        name: monitor.most_unavailable
        for name, monitor in measured.monitors.items()
        if len(monitor.most_unavailable) > 1
    } == {}


@pytest.mark.long
def test_controller_leases_change_at_most_once(measured: Measurements) -> None:
    """Only an idle machine gives a reliable number: a controller also loses its lease if it has to wait for a processor."""
    assert {name: number for name, number in measured.lease_changes.items() if number > 1} == {}


def test_all_planned_components_are_restarted(measured: Measurements, planned_steps: list[dict[str, Any]]) -> None:
    planned = {unit for step in planned_steps for unit in restarted_components(step)}
    restarted = {unit for units in measured.restarted.values() for unit in units}
    assert {"etcd", "kube-apiserver"} - planned == set()
    assert planned - restarted == set()


def test_etcd_and_api_servers_start_only_once(measured: Measurements) -> None:
    assert measured.start_counts == dict.fromkeys(measured.start_counts, 1)


def test_output_shows_each_wait_and_its_duration(measured: Measurements) -> None:
    before = re.search(
        r"^m2: kube-apiserver is restarted, then waited for: \S+/readyz \(\d+ s at most\)$", measured.run.output, re.M
    )
    after = re.search(r"^m2: kube-apiserver is ready again after \d+\.\d s$", measured.run.output, re.M)
    assert before, measured.run.output
    assert after, measured.run.output
    assert before.end() < after.start()


def test_applications_and_dns_stay_available(measured: Measurements, apps: applications.Applications) -> None:
    assert measured.application_monitor.outages == []
    assert measured.application_monitor.most_unavailable == []
    apps.wait_until_ready(within=60)


def test_upgrade_follows_the_plan_of_check_mode(measured: Measurements, planned_steps: list[dict[str, Any]]) -> None:
    planned = {
        name: {unit for step in planned_steps if step["host"] == name for unit in restarted_components(step)}
        for name in measured.restarted
    }
    found = {
        name: set(restarted) - (measured.restarted_by_systemd[name] - planned[name])
        for name, restarted in measured.restarted.items()
    }
    assert found == planned
    # Each step ends before a step of the next batch starts. The etcd leader is last. It may have changed since check mode.
    etcd = sorted(
        (step for step in planned_steps if step["stage"] == "restart_etcd"),
        key=lambda step: (step["host"] == measured.leader, step["host"]),
    )
    steps = [
        *etcd,
        *(step for step in planned_steps if step["stage"] != "restart_etcd" and "controllers" not in step["stage"]),
    ]
    restart_times = [[measured.restarted[step["host"]][unit] for unit in restarted_components(step)] for step in steps]
    assert all(max(earlier) < min(later) for earlier, later in zip(restart_times, restart_times[1:])), list(
        zip(steps, restart_times)
    )


def test_hooks_run_around_the_upgrade_and_its_steps(
    measured: Measurements, planned_steps: list[dict[str, Any]]
) -> None:
    calls = hook_calls(measured.run.output)
    assert [call.split()[0] for call in (*calls[:2], *calls[-2:])] == [
        "before_run",
        "before_upgrade",
        "after_upgrade",
        "after_run",
    ]
    of_hosts = [call for call in calls if call.startswith(("before_host", "after_host"))]
    steps = [f"{step['stage']} {step['host']}" for step in planned_steps if "controllers" not in step["stage"]]
    assert sorted(zip(of_hosts[::2], of_hosts[1::2])) == sorted(
        (f"before_host {step}", f"after_host {step}") for step in steps
    )


def test_summary_reports_unavailable_api_servers(measured: Measurements) -> None:
    found = re.search(
        r"kube-apiserver: restarted on ([\w, ]+); not ready for \d+\.\d s at most \(\w+\), 1 at a time",
        measured.run.flat_output,
    )
    assert found, measured.run.last_lines
    assert sorted(found[1].split(", ")) == sorted(
        name for name, unit in measured.start_counts if unit == "kube-apiserver"
    )


@pytest.mark.usefixtures("measured")
def test_upgrade_runs_few_modules() -> None:
    assert {name: number for name, number in module_counts().items() if number > MAX_MODULES} == {}


def test_second_upgrade_changes_nothing(inventory: Path, hosts: Mapping[str, Host]) -> None:
    before = run_parallel(lambda name: service_properties(hosts[name]), hosts)
    assert_unchanged(
        assert_ok(run_playbook("upgrade", f"--extra-vars=cluster_version={KUBERNETES}", inventory=inventory))
    )
    assert run_parallel(lambda name: service_properties(hosts[name]), hosts) == before
