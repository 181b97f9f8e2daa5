"""Limits and odd content of an audit log. tests/integration/new_version reads that of a real API server."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.modules import audit_log_info


def event(user, *, day=1, **fields):
    entry = {
        "requestURI": "/apis/batch/v1beta1/cronjobs",
        "user": {"username": user},
        "objectRef": {"apiGroup": "batch", "apiVersion": "v1beta1", "resource": "cronjobs"},
        "stageTimestamp": f"2027-01-0{day}T10:00:00.000000Z",
    }
    return json.dumps(entry | fields, separators=(",", ":")) + "\n"


def read(folder, text):
    (folder / "audit.log").write_text(text)
    return audit_log_info.ClientFinder({"batch/v1beta1/cronjobs"}).read(str(folder / "audit.log"))


@pytest.mark.parametrize(
    ("text", "users"),
    [
        pytest.param(event("system:node:w1", userAgent="kubelet/v1.36.7 (linux)"), [], id="component"),
        pytest.param(event("anna", userAgent="kubelet/v1"), ["anna"], id="only the agent of one"),
        pytest.param(event("anna", responseStatus={"code": 403}), [], id="denied"),
        pytest.param(event("a")[:-9] + "\n" + event(5) + event("b", objectRef=None) + event("c"), ["c"], id="damaged"),
        pytest.param(event("an\x1b\nna"), ["an na"], id="control characters"),
    ],
)
def test_clients(text, users, tmp_path):
    assert [client["user"] for client in read(tmp_path, text)["clients"]] == users


def test_only_the_newest_bytes_are_read(tmp_path, monkeypatch):
    monkeypatch.setattr(audit_log_info, "MAX_BYTES", 2 * len(event("a")) + 10)
    (tmp_path / "audit-2027-01-01T11-00-00.000.log").write_text(event("a"))
    (tmp_path / "audit-2027-01-03T11-00-00.000.log").write_text(event("b", day=2) + event("c", day=3))
    result = read(tmp_path, event("d", day=4))
    assert ([client["user"] for client in result["clients"]], result["since"]) == (["c", "d"], "2027-01-03T10:00:00Z")


def test_too_many_clients_and_another_format_are_reported(tmp_path):
    result = read(tmp_path, "".join(event(f"user{number}") for number in range(300)))
    assert (len(result["clients"]), len(result["unread"])) == (audit_log_info.MAX_CLIENTS, 1)
    assert read(tmp_path, "AUDIT: id=1\n")["unread"]
