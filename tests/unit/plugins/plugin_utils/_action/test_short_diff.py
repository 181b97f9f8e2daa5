"""What --diff prints in a run."""

from __future__ import annotations

import pytest
from ansible import constants

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _short_diff
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _journal, _new_hosts

HOSTS = {f"m{one}": {"name": f"node{one}", "address": f"192.0.2.{one}", "address_ipv6": ""} for one in (1, 2)}
TOPOLOGY = {"hosts": HOSTS, "masters": list(HOSTS)}


@pytest.fixture(autouse=True)
def _own_run(tmp_path, monkeypatch):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))


def shown(host, diff, *, kind="component", place=None):
    notes = _journal.Notes(_journal.Task(host=host))
    notes.add(kind=kind, name="a", action="change", host=place)
    return _short_diff.shorten(diff, notes, TOPOLOGY)


def file(after, *, before="", header="/a"):
    return {"after_header": header, "before": before, "after": after}


@pytest.mark.parametrize(
    ("first", "second", "is_shown"),
    [
        pytest.param(file("node1 at 192.0.2.1:80"), file("node2 at 192.0.2.2:80"), False, id="name and address"),
        pytest.param(file("m1,m2"), file("m1,m2"), False, id="list of all masters"),
        pytest.param(file("x\nnew", before="x"), file("y\ny\nnew", before="y\ny"), False, id="other equal lines"),
        pytest.param({"prepared": "restart\n"}, {"prepared": "restart\n"}, False, id="steps"),
        pytest.param(file("192.0.2.11"), file("192.0.2.21"), True, id="other addresses"),
        pytest.param(file("v=1"), file("v=2"), True, id="other value"),
        pytest.param(file("v=1"), file("v=1", header="/b"), True, id="other file"),
        pytest.param(file("v=1"), "text", False, id="no diff"),
    ],
)
def test_diff_is_printed_once(first, second, is_shown):
    assert shown("m1", first) == [first]
    assert shown("m2", [second]) == [second] * is_shown


def test_nodes_of_one_task_share_a_diff():
    nodes = [file(f"name: {name}\nrack: a", header=f"Node {name}") for name in ("node1", "node2")]
    assert shown("m1", nodes) == nodes[:1]


def test_nothing_is_printed_for_what_is_new():
    _new_hosts.record_observation("m1", is_empty=True)
    _new_hosts.record_observation("m1", is_empty=False)
    assert shown("m1", file("a")) == []
    assert shown("m1", file("b"), kind=_journal.TASK) == [file("b")]
    assert shown("m1", file("c"), place=_journal.CLUSTER) == [file("c")]
    assert shown("m2", file("labels", header="Node node1")) == []
    _new_hosts.record_observation("m2", is_empty=True)
    assert shown("m1", file("d"), place=_journal.CLUSTER) == []
