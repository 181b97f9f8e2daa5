"""An inventory is accepted only if it keeps what the survey proposes."""

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _merge
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption._survey import (
    _comparison,
    _dns,
    _frozen_settings,
    _inventory_check,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _topology
from tests.kubeadm_answers import API, change, static_pod, survey, worker


def inventory(proposal, changes):
    variables = {
        host: {**own, **_merge.merge({name: own.get(name) for name in changes}, changes)}
        for host, own in proposal.variables.items()
    }
    return _topology.build_topology(_inventory_check.build_inventory(proposal.cluster, variables)[0]), variables


def problems(changes, *edits):
    """Those of a changed inventory of the first survey, after edits of the cluster."""
    first = survey()
    topology, variables = inventory(first, changes)
    return " ".join(
        _comparison.find_problems(
            survey(*edits),
            topology=topology,
            hostvars=variables,
            read_template=lambda _: _dns.get_corefile(first.cluster),
        )
    )


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"workers_kubelet_config": {"maxPods": 200}, "node_metrics": True},
        {"masters_encryption": "no"},
        {"masters_encryption": None},
        {"masters_pod_security_level": "baseline", "adopt_accept_differences": "masters_pod_security_level"},
    ],
    ids=str,
)
def test_accepted(changes):
    assert problems(changes) == ""


def test_lost_setting_is_named():
    assert 'w1: "podPidsLimit" in workers_kubelet_config is not' in problems(
        {"workers_kubelet_config": {"podPidsLimit": None}}
    )


@pytest.mark.parametrize(
    "changes",
    [
        {"masters_encryption": True},
        {"cluster_versions": {"containerd": "2.9.9"}},
        {"cluster_pod_network": "10.8.0.0/16"},
        {"cluster_events_store": "separate"},
        {"cluster_api_virtual_address": "192.168.77.10"},
        {"container_runtime_config": {"root": "/srv/c"}},
        {"etcd_log_directory": "/srv/wal"},
        {"workers_kube_proxy_mode": "nftables"},
    ],
    ids=str,
)
def test_frozen_setting_cannot_be_accepted(changes):
    assert "until adopt_finish" in problems({**changes, "adopt_accept_differences": list(changes)})


SINCE = {
    '"event-ttl" in masters_api_server_flags': static_pod(API, "--event-ttl=2h"),
    "addons_corefile_template": change("api dns 0 files Corefile", lambda text: text.replace("errors", "log")),
    "container_runtime_proxy": worker("containerd proxy", {"http_proxy": "http://me:hunter2@proxy"}),
    "The group workers lacks m1": change("api nodes m1 taints", []),
    "first has to be named m1": lambda hosts: hosts.update(first=hosts.pop("m1")),
    "NotReady": change("api nodes w1", {"ready": False}),
}


@pytest.mark.parametrize("reason", SINCE)
def test_cluster_has_changed_since_the_survey(reason):
    assert reason in problems({}, SINCE[reason])


@pytest.mark.parametrize("record", [None, [], "text", {}, {"node_address": 1}], ids=repr)
def test_damaged_record_is_a_difference(record):
    topology, variables = inventory(survey(), {})
    [sentence] = _frozen_settings.find_differences(record, host="m1", topology=topology, variables=variables["m1"])
    assert "damaged" in sentence
