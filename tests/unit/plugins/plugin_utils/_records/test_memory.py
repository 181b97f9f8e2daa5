from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _document, _memory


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
    text = _memory.Memory(secrets=["current", "former"], found=document).signed()
    assert [secret for secret in ("current", "former") if _document.verified(text, secrets=[secret]) == document] == [signer]
