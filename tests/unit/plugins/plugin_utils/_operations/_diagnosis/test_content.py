"""Which hosts an archive has, and what their answers can decide."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._redaction import Redactor
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._diagnosis import (
    _answers,
    _content,
    _secrets,
)

WORKERS = [f"w{number:04}" for number in range(2000)]


def report(state, *findings):
    return {"state": state, "findings": [{"state": one, "hosts": hosts} for one, hosts in findings]}


@pytest.mark.parametrize(
    ("found", "expected"),
    [
        pytest.param(report("healthy"), [], id="healthy"),
        pytest.param(report("warning", ("warning", ["w1"])), ["w1"], id="warning"),
        pytest.param(report("broken", ("broken", [])), ["m1", "m2"], id="no host is named"),
        pytest.param(
            report("broken", ("warning", ["w1"]), ("broken", ["w2"])), ["w2", "w1", "m1", "m2"], id="broken first"
        ),
        pytest.param({}, ["m1", "m2"], id="no report"),
        pytest.param(
            report("broken", ("broken", WORKERS), ("broken", ["x"])),
            [WORKERS[0], "x", *WORKERS[1:17], "m1", "m2"],
            id="large",
        ),
    ],
)
def test_hosts_in_trouble(found, expected):
    assert _content.rank_suspect_hosts(found, control_plane=["m1", "m2"])[: _content.MAX_HOSTS] == expected


def test_answer_decides_no_path_and_no_terminal():
    archive = _content.DiagnosisArchive(Redactor(["known value"]))
    journals = {"../../status.json": "a", "/etc/passwd": "b", "kubelet": "\x1b]0;title\x07known \x1b[1mvalue\n"}
    archive.add_host("../w1", _answers.parse({"units": "c", "journals": journals, "problems": []}), units=["kubelet"])
    assert sorted(archive.files) == [f"hosts/%2E%2E%2Fw1/{name}" for name in ("kubelet.log", "others.log", "units.txt")]
    assert archive.files["hosts/%2E%2E%2Fw1/kubelet.log"] == b"]0;title(secret)\n"


@pytest.mark.parametrize(
    "wrong",
    [
        {"units": None},
        {"journals": {"a": 1}},
        {"problems": "a"},
        {"problems": ["a"] * 1000},
        {"units": "a" * (_answers.MAX_CHARACTERS + 1)},
    ],
    ids=range(5),
)
def test_invalid_answer_is_dropped(wrong):
    assert _answers.parse({"units": "", "journals": {}, "problems": [], **wrong}) == _answers.UnitsReport(
        problems=[_answers.INVALID]
    )


def test_summary_of_a_large_cluster_is_short():
    archive = _content.DiagnosisArchive(Redactor())
    for name in WORKERS:
        archive.add_gap("all", f"no route to {name}", [name])
    assert len(archive.summarize()) == _content.MAX_REASONS + 2


@pytest.mark.parametrize(
    ("value", "is_secret"),
    [
        ("hunter2", True),
        ({"type": "harmless", "access_key_id": "hunter2"}, True),
        ({"a.example": {"username": "anna", "password": "hunter2", "mirrors": ["https://harmless"]}}, True),
        ({"http": "http://anna:hunt%65r2@proxy:3128", "https": "http://harmless:3128", "no_proxy": ["harmless"]}, True),
        ({"X-Scope": "Bearer hunter2"}, True),
        ({"oidc-client-secret": "hunter2", "token-auth-file": "harmless"}, False),
        ("https://anna:hunter2@harmless/mirror", False),
        ([{"kind": "Secret", "metadata": {"name": "harmless"}, "data": {"a": "aHVudGVyMg==", "b": "!"}}], False),
    ],
    ids=range(8),
)
def test_secrets_of_a_variable(value, is_secret):
    assert Redactor(_secrets.find_secrets(value, is_secret=is_secret)).redact("hunter2 harmless") == "(secret) harmless"


@pytest.mark.parametrize("name", ["addons_text", "addons_cloud_files"])
def test_secrets_of_manifests(name, tmp_path):
    text = "".join(
        f"---\napiVersion: v1\nkind: {kind}\nmetadata: {{name: a}}\n{data}\n"
        for kind, data in (("ConfigMap", "data: {a: harmless}"), ("Secret", "stringData: {type: hunter2}"))
    )
    (tmp_path / "a.yml").write_text(text)
    found = _secrets.SecretFinder(directory=str(tmp_path), loader=None).secrets(
        name, text if "text" in name else "a.yml", is_secret=False
    )
    assert Redactor(found).redact("hunter2 harmless") == "(secret) harmless"


def test_secret_in_the_text_of_a_file_is_found():
    finder = _secrets.SecretFinder(directory="/", loader=None)
    assert "from-a-file" in finder.secrets("log_shipper_headers", "A: from-a-file\nB: another", is_secret=True)
