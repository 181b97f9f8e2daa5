"""From the metrics of an API server to the cause of a slow API."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._status import _latency
from ansible_collections.quorate.kubernetes.plugins.module_utils._status._model import ProbeResult, Symptom
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._terms import get_state

from .examples import facts


def histogram(metric, labels, *, mean):
    return f'{metric}_bucket{{{labels},le="1"}} 99\n{metric}_sum{{{labels}}} {4 * mean}\n{metric}_count{{{labels}}} 4\n'


def write(*, etcd, server):
    text = histogram(_latency.ETCD, 'operation="update",resource="leases"', mean=etcd)
    return text + histogram(_latency.REQUESTS, 'resource="leases",verb="PUT"', mean=server)


def judge(metrics, *, others=None, **changes):
    symptoms = tuple(_latency.find_causes(_latency.parse_counters(metrics, server="m2")))
    found = _findings.run_checks(
        facts(api={"symptoms": {"latency": ProbeResult(symptoms), **(others or {})}}, **changes)
    )
    return [finding for finding in found if finding.name == "latency"]


SLOW_WEBHOOK = histogram(_latency.WEBHOOKS, 'name="gate"', mean=10)


@pytest.mark.parametrize(
    ("metrics", "cluster"),
    [
        pytest.param(write(etcd=0.6, server=0.9), {}, id="busy machine"),
        pytest.param(histogram(_latency.ETCD, 'operation="list"', mean=9), {}, id="large list"),
        pytest.param(histogram(_latency.REQUESTS, 'verb="WATCH"', mean=400), {}, id="watch"),
        pytest.param(f'{_latency.REJECTIONS}_total{{flow_schema="a",reason="cancelled"}} 1', {}, id="client gave up"),
        pytest.param(write(etcd=3, server=3), {"members": {"m2": {"healthy": False}}}, id="etcd is reported"),
        pytest.param(
            SLOW_WEBHOOK, {"others": {"webhooks": ProbeResult((Symptom("gate", "is down"),))}}, id="webhook is reported"
        ),
    ],
)
def test_no_false_alarm(metrics, cluster):
    assert judge(metrics, **cluster) == []


@pytest.mark.parametrize(
    ("metrics", "cluster", "cause", "hosts"),
    [
        (write(etcd=2, server=2.1), {"hosts": {"m3": {"sync_seconds": 1.5}}}, "disk on m3 needs up to 1.5 s", ("m3",)),
        (write(etcd=2, server=2.1), {"hosts": {"m3": {"sync_seconds": 0.01}}}, "No slow disk", ()),
        (write(etcd=0.1, server=2.1), {}, "the API server of m2 needs 2.1 s", ("m2",)),
        (SLOW_WEBHOOK, {}, "the webhook gate needs 10.0 s", ()),
        (histogram(_latency.QUEUES, 'flow_schema="service-accounts"', mean=5), {}, "wait for 5.0 s", ()),
    ],
)
def test_one_warning_names_the_cause(metrics, cluster, cause, hosts):
    [finding] = judge(metrics, **cluster)
    assert (get_state(finding), finding.hosts) == ("warning", hosts)
    assert cause in finding.what
