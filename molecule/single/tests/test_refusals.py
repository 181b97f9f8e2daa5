"""Settings and surroundings with which the host would not work are refused, and nothing is restarted."""

from __future__ import annotations

import json

import pytest

from tests.cluster.hosts import run_command, start_times
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook

pytestmark = pytest.mark.long


@pytest.fixture
def host(hosts):
    [only] = hosts.values()
    return only


@pytest.fixture
def refusal(host, inventory):
    """Return the output of a run of site that fails, and restarts nothing."""

    def run(**settings):
        before = start_times(host)
        failed = run_playbook("site", "--extra-vars", json.dumps(settings), inventory=inventory)
        assert failed.code == 2, failed.last_lines
        assert start_times(host) == before
        return failed.flat_output

    return run


@pytest.fixture
def runtime_config(variables):
    [of_host] = variables.values()
    return of_host["container_runtime_config"]


def test_containerd_judges_its_configuration(refusal, runtime_config):
    plugins = {**runtime_config["plugins"], "io.containerd.cri.v1.images": {"max_concurrent_downloads": "many"}}
    output = refusal(container_runtime_config={"plugins": plugins})
    assert "containerd refuses its new configuration" in output
    assert "MaxConcurrentDownloads" in output


def test_scheduler_judges_its_configuration(refusal):
    output = refusal(masters_scheduler_config={"profiles": [{"plugins": {"score": {"enabled": [{"name": "Cheap"}]}}}]})
    assert "kube-scheduler refuses its new configuration" in output
    assert "Cheap" in output


def test_runtime_keeps_its_directory(refusal, runtime_config):
    assert "container_runtime_rebuild" in refusal(container_runtime_config={**runtime_config, "root": "/srv/runtime"})


def test_proxy_for_all_units_must_not_get_the_traffic_of_the_cluster(refusal, host):
    run_command(host, "systemctl set-environment HTTPS_PROXY=http://127.0.0.1:9 'NO_PROXY=localhost, 10.0.0.0/8'")
    try:
        output = refusal()
    finally:
        run_command(host, "systemctl unset-environment HTTPS_PROXY NO_PROXY")
    assert "NO_PROXY lacks 192.168." in output


def test_refusals_have_left_the_host_as_it_was(inventory):
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
