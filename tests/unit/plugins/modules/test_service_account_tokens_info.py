"""How long tokens of service accounts are valid, and which Secrets have a token of another signing key."""

from __future__ import annotations

import base64
import hashlib
import json
import subprocess
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.modules import service_account_tokens_info as module
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply

NOT_EXTENDED = {module.EXTEND_EXPIRATION_FLAG: False}


def pod(*seconds: int) -> dict[str, Any]:
    tokens = [{"serviceAccountToken": {"path": "token", "expirationSeconds": one}} for one in seconds]
    return {"spec": {"volumes": [{"emptyDir": {}}, {"projected": {"sources": [{"configMap": {}}, *tokens]}}]}}


@pytest.mark.parametrize(
    ("flags", "pods", "seconds"),
    [
        pytest.param(NOT_EXTENDED, [], 0, id="no pods"),
        pytest.param(NOT_EXTENDED, [{"spec": {}}, pod(3607), pod(3607, 86400)], 86400, id="longest of the pods"),
        pytest.param(
            {**NOT_EXTENDED, module.MAX_EXPIRATION_FLAG: "48h0m0s"}, [pod(3607)], 172800, id="limit of the API servers"
        ),
        pytest.param(
            {**NOT_EXTENDED, module.MAX_EXPIRATION_FLAG: "1h30m"},
            [pod(86400)],
            5400,
            id="pods get no more than the limit",
        ),
        pytest.param(
            {**NOT_EXTENDED, module.MAX_EXPIRATION_FLAG: "1h500ms"}, [], 3600.5, id="milliseconds are no minutes"
        ),
        pytest.param(
            {module.EXTEND_EXPIRATION_FLAG: "true", module.MAX_EXPIRATION_FLAG: "24h"},
            [pod(3607)],
            365 * 86400,
            id="extended",
        ),
        pytest.param({}, [pod(3607)], 365 * 86400, id="extended by default"),
    ],
)
def test_longest_validity_of_tokens(flags: dict[str, Any], pods: list[dict[str, Any]], seconds: float) -> None:
    assert module.compute_max_lifetime(flags, pods) == seconds


def secret(name: str, token: str) -> dict[str, Any]:
    data = {"token": base64.b64encode(token.encode()).decode()} if token else None
    return {"metadata": {"namespace": "shop", "name": name}, "data": data}


def token(key_id: str) -> str:
    header = json.dumps({"alg": "ES256", "kid": key_id}).encode()
    return f"{base64.urlsafe_b64encode(header).decode().rstrip('=')}.e30.c2lnbmF0dXJl"


def test_secrets_with_tokens_of_another_key_are_found(tmp_path: Path) -> None:
    store = _authority.AuthorityStore(str(tmp_path))
    _authority_apply.AuthorityMaker(
        store, _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
    ).carry_out()
    arguments = ["openssl", "pkey", "-in", str(tmp_path / "service_account/signing.key"), "-pubout", "-outform", "DER"]
    public_key = subprocess.run(arguments, capture_output=True, check=True).stdout
    # Kubernetes computes the ID in this way.
    current = base64.urlsafe_b64encode(hashlib.sha256(public_key).digest()).decode().rstrip("=")
    assert store.read_service_account_key_id() == current
    secrets = [
        secret("old", token("x")),
        secret("current", token(current)),
        secret("new", ""),
        secret("damaged", "x"),
        secret("list", "W10."),
    ]
    assert module.find_outdated_secrets(secrets, current) == ["shop/damaged", "shop/list", "shop/old"]
