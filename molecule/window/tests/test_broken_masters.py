"""An upgrade that fails on the second master leaves a working cluster, and reports the cause."""

from __future__ import annotations

import contextlib
import json

import pytest

from lab import paths, platform
from lab.versions import CURRENT, PREVIOUS
from tests.cluster.availability import run_probes
from tests.cluster.etcd import endpoint_status
from tests.cluster.hosts import run_parallel, service_properties
from tests.cluster.playbook import assert_unchanged
from tests.cluster.probe import is_leader_change
from tests.cluster.wait import wait_until

pytestmark = [pytest.mark.release, pytest.mark.usefixtures("watcher", "members")]

MASTERS = ["m1", "m2", "m3"]
OLD, NEW = PREVIOUS["kubernetes"], CURRENT["kubernetes"]


@contextlib.contextmanager
def assert_no_interruption(api, addresses):
    """Assert that reads and writes through the load balancer of a worker succeed during the block."""
    with run_probes(api, addresses, ["w1"], timeout=10) as probes:
        yield
    result = probes["w1"].result
    # During a change of the leader, etcd drops writes in progress and returns an error. Clients then retry.
    assert [problem for problem in result.retried if not is_leader_change(problem)] == []
    assert (result.failed, result.lost) == ([], [])


def assert_failed(run, *messages):
    assert run.code != 0, run.output
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines


def read_api_server_states(hosts):
    return run_parallel(lambda name: service_properties(hosts[name])["kube-apiserver.service"], MASTERS)


def write_broken_etcd(folder):
    """Return the variables that make a host install an etcd that fails to start."""
    artifacts, cache = folder / "artifacts", paths.cache().artifacts
    package = f"etcd/{CURRENT['etcd']}/{platform.architecture()}"
    (artifacts / package).mkdir(parents=True)
    for path in cache.iterdir():
        if path.name != "etcd":
            (artifacts / path.name).symlink_to(path)
    for path in (cache / package).iterdir():
        if path.name != "etcd":
            (artifacts / package / path.name).symlink_to(path)
    program = artifacts / package / "etcd"
    program.write_text("#!/bin/sh\necho broken by a test >&2\nexit 1\n", encoding="utf-8")
    program.chmod(0o755)
    return {"artifacts_directory": str(artifacts), "artifacts_lock_file": str(folder / "lock.txt")}


def test_etcd_is_rolled_back_if_its_program_is_broken(api, addresses, upgrade, server_versions, etcdctl, tmp_path):
    with assert_no_interruption(api, addresses):
        run = upgrade(m2=write_broken_etcd(tmp_path))
    assert_failed(
        run, "m2: etcd did not become ready", "it runs again", "broken by a test", "To continue, run this command"
    )
    assert set(server_versions().values()) == {OLD}
    assert endpoint_status(etcdctl, "m2")["version"] == PREVIOUS["etcd"]
    healthy = {name: json.loads(etcdctl(name, "endpoint", "health", "-w", "json"))[0]["health"] for name in MASTERS}
    assert healthy == dict.fromkeys(MASTERS, True)


def test_api_server_is_rolled_back_if_a_flag_is_invalid(api, addresses, hosts, upgrade, server_versions):
    wait_until("all API servers", server_versions, within=60)
    before = read_api_server_states(hosts)
    with assert_no_interruption(api, addresses):
        run = upgrade(m2={"masters_api_server_flags": {"token-auth-file": "/no-such-file"}})
    assert_failed(
        run,
        "m2: kube-apiserver did not become ready",
        "it runs again",
        "/no-such-file: no such file",
        "kube-apiserver: restarted on m1; not ready for",
        "To continue, run this command",
        f"cluster_version={NEW}",
    )
    assert server_versions() == {"m1": NEW, "m2": OLD, "m3": OLD}
    after = read_api_server_states(hosts)
    assert after["m1"] != before["m1"]
    assert after["m3"] == before["m3"]


def test_partial_upgrade_cannot_be_downgraded(hosts, upgrade):
    before = read_api_server_states(hosts)
    run = upgrade(version=OLD)
    assert_failed(run, f"Kubernetes {NEW} cannot be downgraded to {OLD}", "(on m1)")
    assert_unchanged(run)
    assert read_api_server_states(hosts) == before
