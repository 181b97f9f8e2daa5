"""Upgrade one cluster from the oldest supported minor version to the newest, and try the next one. The tests run in this order."""

from __future__ import annotations

import base64
import json
import ssl
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from lab import versions
from tests.cluster.api import Api
from tests.cluster.applications import DNS_DEPLOYMENT
from tests.cluster.availability import assert_available
from tests.cluster.etcd import endpoint_status, liveness_checks
from tests.cluster.hosts import run_parallel, service_properties
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, run_playbook, smoke_test_results
from tests.cluster.secrets import TEST_SECRET

*LATER, NEWEST = list(versions.DEFAULT_VERSIONS.values())[1:]
NEXT = versions.next_kubernetes()
ACCEPTED = f"kubernetes={versions.NEXT_MINOR}"
TRIED = {"cluster_version": NEXT, "cluster_accept_unsupported": [ACCEPTED]}
LAST = TRIED if NEXT else {"cluster_version": NEWEST["kubernetes"]}
SECRETS = "/api/v1/namespaces/default/secrets"
ENCODED = base64.b64encode(TEST_SECRET.encode()).decode()

needs_next = pytest.mark.skipif(not NEXT, reason="lab/go/kubernetes has no release of the next minor version")


def extra(settings: Mapping[str, object]) -> str:
    return f"--extra-vars={json.dumps(settings)}"


def expected(release: Mapping[str, str]) -> dict[str, set[str]]:
    return {package: {release[package]} for package in ("kubernetes", "etcd", "coredns")}


@pytest.fixture(scope="module")
def running(
    api: Api, addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]], etcdctl: Callable[..., str]
) -> Callable[[], dict[str, set[str]]]:
    """A function that returns the versions which API servers, kubelets, etcd members and the Deployment of CoreDNS report."""

    def ask() -> dict[str, set[str]]:
        servers = [
            api.at_server(f"https://{addresses[name]}:{api.port}").get("/version")["gitVersion"]
            for name in group_hosts("masters")
        ]
        kubelets = [node["status"]["nodeInfo"]["kubeletVersion"] for node in api.get("/api/v1/nodes")["items"]]
        return {
            "kubernetes": {version.removeprefix("v") for version in (*servers, *kubelets)},
            "etcd": {endpoint_status(etcdctl, name)["version"] for name in group_hosts("etcd")},
            "coredns": {
                one["image"].rpartition(":v")[2]
                for one in api.get(DNS_DEPLOYMENT)["spec"]["template"]["spec"]["containers"]
            },
        }

    return ask


@pytest.fixture(scope="module")
def upgrade(
    inventory: Path,
    api: Api,
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
    etcd_client: ssl.SSLContext,
    report: Callable[[str], None],
) -> Callable[[Mapping[str, object]], Run]:
    """A function that runs upgrade with some settings. No request may fail meanwhile, and no write may be lost."""

    def under_the_probe(settings: Mapping[str, object]) -> Run:
        members = liveness_checks(addresses, group_hosts("etcd"), client=etcd_client)
        with assert_available(api, addresses, through="m3", servers=group_hosts("masters"), etcd=members) as probe:
            run = assert_ok(run_playbook("upgrade", extra(settings), inventory=inventory))
        result = probe.result
        report(
            f"{' '.join(map(str, settings.values()))}: {result.reads} reads, {len(result.acknowledged_writes)} writes, "
            f"{len(result.retried)} repeated, longest gap between two writes {result.longest_gap:.2f} s"
        )
        return run

    return under_the_probe


def test_oldest_version_runs(running: Callable[[], dict[str, set[str]]], api: Api) -> None:
    assert running() == expected(versions.OLDEST)
    created = api.request(SECRETS, method="POST", body={"metadata": {"name": "oldest"}, "data": {"value": ENCODED}})
    assert created.status == 201, created.text


@pytest.mark.parametrize("release", LATER, ids=lambda release: release["kubernetes"])
def test_upgrade_to_a_supported_version(
    release: Mapping[str, str],
    upgrade: Callable[[Mapping[str, object]], Run],
    running: Callable[[], dict[str, set[str]]],
) -> None:
    run = upgrade({"cluster_version": release["kubernetes"]})
    assert running() == expected(release)
    assert "not supported" not in run.flat_output


def test_newest_version_after_a_trial_and_its_rollback(
    upgrade: Callable[[Mapping[str, object]], Run], running: Callable[[], dict[str, set[str]]]
) -> None:
    before = running()
    [former] = before["kubernetes"]
    in_trial = {**before, "kubernetes": {former, NEWEST["kubernetes"]}}
    for request, wanted in ((NEWEST["kubernetes"], in_trial), ("rollback", before), (NEWEST["kubernetes"], in_trial)):
        upgrade({"cluster_version": former, "upgrade_trial": request})
        assert running() == wanted
    upgrade({"cluster_version": NEWEST["kubernetes"], "upgrade_trial": "complete"})
    assert running() == expected(NEWEST)


@needs_next
def test_next_version_is_refused_without_the_setting(inventory: Path, hosts: Mapping[str, Host]) -> None:
    before = run_parallel(lambda name: service_properties(hosts[name]), hosts)
    run = run_playbook("upgrade", extra({"cluster_version": NEXT}), inventory=inventory)
    assert run.code == 2, run.last_lines
    assert f"add {ACCEPTED} to cluster_accept_unsupported" in run.flat_output
    assert run_parallel(lambda name: service_properties(hosts[name]), hosts) == before


@needs_next
def test_next_version_runs_with_the_setting(
    inventory: Path, upgrade: Callable[[Mapping[str, object]], Run], running: Callable[[], dict[str, set[str]]]
) -> None:
    run = upgrade(TRIED)
    assert running() == expected({**NEWEST, "kubernetes": NEXT})
    assert f"Kubernetes {NEXT} is not supported" in run.flat_output
    status = assert_ok(run_playbook("status", extra(TRIED), inventory=inventory))
    assert f"kubernetes {NEXT} is not supported by this collection (on m1, m2, m3)" in status.flat_output


def test_site_changes_nothing_afterwards(inventory: Path) -> None:
    assert_unchanged(assert_ok(run_playbook("site", extra(LAST), inventory=inventory)))


def test_secret_of_the_oldest_version_is_readable(api: Api) -> None:
    assert api.get(f"{SECRETS}/oldest")["data"] == {"value": ENCODED}


def test_smoke_test_passes(inventory: Path) -> None:
    run = assert_ok(run_playbook("smoke_test", extra(LAST), inventory=inventory))
    assert set(smoke_test_results(run)) == {"passed"}, run.last_lines
