# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what makes the API slow, from the metrics of the API servers.

Their counters cover the whole life of a process, so only what they gain within a few seconds counts.
"""

from __future__ import annotations

import collections
import contextlib
import re
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from .._kubernetes import _client
from . import _model, _pod_creation
from ._model import Symptom
from ._reader import ProbeContext

WINDOW_SECONDS = 3.0
"""Even an idle cluster writes in this time, because leaders renew their Leases."""
SLOW_SECONDS = 1.0
"""Upstream wants 99 % of the writes to be faster. Here it is the mean, which a busy machine stays far below."""

ETCD = "etcd_request_duration_seconds"
WEBHOOKS = "apiserver_admission_webhook_admission_duration_seconds"
QUEUES = "apiserver_flowcontrol_request_wait_duration_seconds"
REJECTIONS = "apiserver_flowcontrol_rejected_requests"
REQUESTS = "apiserver_request_sli_duration_seconds"
"""It leaves out the time in webhooks and queues."""

_SAMPLE = re.compile(
    rf"^(?P<metric>{ETCD}|{WEBHOOKS}|{QUEUES}|{REJECTIONS}|{REQUESTS})_(?P<part>sum|count|total)"
    r"\{(?P<labels>.*)\} (?P<value>\S+)$",
    re.MULTILINE,
)
_LABEL = re.compile(r'(\w+)="([^"]*)"')


class Series(NamedTuple):
    """A counter. C(part) is the suffix of the metric, and C(subject) the webhook, FlowSchema or master."""

    metric: str
    part: str
    subject: str


def probe_latency(context: ProbeContext) -> Iterator[Symptom]:
    """Find the causes of slow requests. The kind of a symptom says which it is."""
    gains: dict[Series, float] = collections.defaultdict(float)
    with ThreadPoolExecutor(len(context.reader.servers)) as pool:
        for server_gains in pool.map(lambda server: _measure(context, server), context.reader.servers):
            for series, gain in server_gains.items():
                gains[series] += gain
    return find_causes(gains)


def _measure(context: ProbeContext, server: str) -> dict[Series, float]:
    """Return what the counters of one API server gain."""
    before = _read_counters(context, server)
    end = time.monotonic() + WINDOW_SECONDS
    # This calls the webhooks for pods, also in an idle cluster. Another probe reports if it fails.
    with contextlib.suppress(_client.KubernetesError):
        _pod_creation.try_create_pod(context, server, _pod_creation.POD, namespace="default")
    time.sleep(max(0.0, end - time.monotonic()))
    after = _read_counters(context, server)
    gains = {series: value - before.get(series, 0.0) for series, value in after.items()}
    has_restarted = any(gain < 0 for gain in gains.values())
    return {} if has_restarted else gains


def _read_counters(context: ProbeContext, server: str) -> dict[Series, float]:
    with context.reader.connect(server) as client:
        return parse_counters(client.get_text(_client.ApiPath("metrics")), server=server)


def parse_counters(metrics: str, *, server: str) -> dict[Series, float]:
    counters: dict[Series, float] = collections.defaultdict(float)
    for sample in _SAMPLE.finditer(metrics):
        subject = _choose_subject(sample["metric"], dict(_LABEL.findall(sample["labels"])), server=server)
        if subject:
            counters[Series(sample["metric"], sample["part"], subject)] += float(sample["value"])
    return counters


def _choose_subject(metric: str, labels: Mapping[str, str], *, server: str) -> str:
    """Return what a sample is about. Empty if it says nothing about slowness, as a large list does."""
    if metric == ETCD:
        return "etcd" if labels.get("operation") in ("create", "update", "delete") else ""
    if metric == REQUESTS:
        return server if labels.get("verb") in ("POST", "PUT", "PATCH", "APPLY") else ""
    if metric == WEBHOOKS:
        return labels.get("name", "")
    return "" if labels.get("reason") == "cancelled" else labels.get("flow_schema", "")


def find_causes(gains: Mapping[Series, float]) -> Iterator[Symptom]:
    for name, seconds in _find_slow_subjects(gains, WEBHOOKS).items():
        yield Symptom(name, f"needs {seconds:.1f} s for a call", kind=_model.SLOW_WEBHOOK)

    throttled = {
        name: f"their requests wait for {seconds:.1f} s" for name, seconds in _find_slow_subjects(gains, QUEUES).items()
    }
    for series, gain in gains.items():
        if series.metric == REJECTIONS and gain:
            throttled[series.subject] = "requests are rejected with HTTP 429"
    for name, cause in throttled.items():
        yield Symptom(name, cause, kind=_model.THROTTLED, name=name)

    # The time of a request includes that of etcd.
    slow_etcd = _find_slow_subjects(gains, ETCD)
    kind = _model.SLOW_ETCD if slow_etcd else _model.SLOW_SERVER
    for name, seconds in (slow_etcd or _find_slow_subjects(gains, REQUESTS)).items():
        yield Symptom(name, f"needs {seconds:.1f} s for a write", kind=kind)


def _find_slow_subjects(gains: Mapping[Series, float], metric: str) -> dict[str, float]:
    """Return the mean of a histogram for each subject that is slow."""
    means = {}
    for series, count in gains.items():
        if series.metric == metric and series.part == "count" and count:
            means[series.subject] = gains.get(series._replace(part="sum"), 0.0) / count
    return {subject: mean for subject, mean in means.items() if mean > SLOW_SECONDS}
