"""The causes of a gap between writes that a journal shows."""

import json

from tests.cluster.gap import find_causes
from tests.cluster.probe import format_time


def test_each_cause_is_named_once_with_its_first_time():
    messages = [
        "Stopping etcd.service - etcd member m1...",
        '{"level":"info","msg":"skipped leadership transfer; local server is not leader"}',
        '{"level":"warn","msg":"apply request took too long","took":"138.56806ms"}',
        '{"level":"warn","msg":"apply request took too long","took":"108.241574ms"}',
    ]
    journal = [
        json.dumps({"MESSAGE": message, "__REALTIME_TIMESTAMP": str(second * 10**6)})
        for second, message in enumerate(messages, start=100)
    ]
    assert list(find_causes("m1", journal)) == [
        f"{format_time(100)} m1: a unit stops (lines: 1): Stopping etcd.service - etcd member m1...",
        f'{format_time(102)} m1: etcd is overloaded (lines: 2): took too long","took":"138.56806ms"}}',
    ]
