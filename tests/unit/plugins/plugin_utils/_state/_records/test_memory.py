from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, Finding
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _document, _memory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._categories import Category
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._host_report import (
    HostReport,
    Peer,
    PeerList,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._pki_summary import PkiSummary


@pytest.mark.parametrize(
    ("stages", "signer"),
    [
        ({}, "current"),
        ({"etcd": {"stage": "use"}}, "current"),
        ({"service_account": {"stage": "add"}}, "current"),
        ({"service_account": {"stage": "use"}}, "former"),
        ({"service_account": {"stage": "drop"}}, "former"),
    ],
    ids=str,
)
def test_former_key_signs_while_it_is_being_replaced(stages, signer):
    document = _document.Document(rotation={"number": 1, "stages": stages})
    text = _memory.Memory(secrets=["current", "former"], document=document).sign_document()
    assert [secret for secret in ("current", "former") if _document.verify(text, secrets=[secret]) == document] == [
        signer
    ]


def test_a_later_task_reads_what_an_earlier_one_has_stored(tmp_path, monkeypatch):
    monkeypatch.setattr(_run_folder, "path", tmp_path.joinpath)
    assert _memory.read() == _memory.Memory()
    peers = [Peer("m2", "192.0.2.2", runs=True)]
    members = PeerList(is_current=True, others=peers)
    with _memory.edit() as memory:
        memory.document = _document.Document(records={"name": "text"})
        memory.pki = PkiSummary("pki", signing_keys=["digest"])
        memory.reports = [HostReport("m1", components=[], members=members, endpoints=peers, nodes=[], versions=[])]
        memory.findings = [Finding(ERROR, "what", "remedy", category=Category.OLDER_KEYS)]
    assert _memory.read() == memory
