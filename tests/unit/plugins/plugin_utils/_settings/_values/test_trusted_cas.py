"""How node_trusted_cas is read."""

from __future__ import annotations

import datetime
import json
import ssl

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _trust_store
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _trust
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _trusted_cas
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values._value_reader import VariableError
from tests.company_root import make_ca

FIRST = make_ca("Example Proxy, Inc.")
SECOND = make_ca("../根")
KEY = _x509.make_key("ecdsa-p256")
KEY_TEXT = _x509.dump_private_key(KEY).decode()
NOW = datetime.datetime.now(datetime.timezone.utc)


def make_leaf() -> str:
    issuer = _x509.make_authority("issuer", KEY, days=1, now=NOW)
    subject = _x509.Subject("registry")
    life = datetime.timedelta(days=1)
    return _x509.dump_bundle([_x509.sign(subject, KEY.public_key(), issuer=issuer, key=KEY, life=life, now=NOW)])


@pytest.mark.parametrize(
    "value",
    [
        pytest.param([SECOND, FIRST, SECOND], id="other order and a duplicate"),
        pytest.param(FIRST + SECOND, id="one text"),
        pytest.param([FIRST.strip(), SECOND.strip()], id="lookup"),
        pytest.param(f"{FIRST.strip()},{SECOND.strip()}", id="lookup of two files"),
        pytest.param([f"\ufeff{FIRST}{SECOND}".replace("\n", "\r\n")], id="Windows"),
        pytest.param([(FIRST + SECOND).replace("\n", " ")], id="folded YAML"),
        pytest.param(f"subject=O = Example, CN = Proxy\n{FIRST}\n# Second\n{SECOND}", id="comments"),
        pytest.param(json.dumps([FIRST, SECOND]), id="extra variable"),
    ],
)
def test_each_notation_gives_the_same_files(value):
    files = _trust.name_files(value)
    assert list(files.values()) == [SECOND, FIRST]
    assert [name[:-21] for name in files] == ["quorate-ca", "quorate-example-proxy"]
    assert all(_trust_store.FILE_NAME.fullmatch(name) for name in files)


@pytest.mark.parametrize("value", [[], "", "[]", None])
def test_without_cas_no_component_gets_a_file(value):
    assert _trust.list_inputs(value, "/etc/containerd") == []


def test_renewed_ca_with_the_same_name_restarts_components():
    renewed = make_ca("Example Proxy, Inc.", days=5000)
    assert _trust.list_inputs([FIRST], "/etc/crio") != _trust.list_inputs([renewed], "/etc/crio")


@pytest.mark.parametrize(
    ("value", "cause"),
    [
        pytest.param([KEY_TEXT], "has a private key", id="key"),
        pytest.param(FIRST + KEY_TEXT, "has a private key", id="certificate with key"),
        pytest.param({"proxy": KEY_TEXT}, "is a mapping", id="mapping"),
        pytest.param(["company-ca.crt"], "Give the content of the file", id="path"),
        pytest.param([FIRST, ""], "without a PEM certificate", id="empty entry"),
        pytest.param([ssl.PEM_cert_to_DER_cert(FIRST).decode(errors="surrogateescape")], "Convert DER", id="DER"),
        pytest.param(FIRST + SECOND[:200], "incomplete", id="truncated"),
        pytest.param(FIRST + SECOND.replace("CERTIFICATE", "X509 CRL"), "no certificate", id="other block"),
        pytest.param(FIRST.replace("MI", "AA", 1), "damaged", id="damaged"),
        pytest.param([make_leaf()], "CN=registry, which is not a CA", id="certificate of a server"),
    ],
)
def test_wrong_value_is_refused_without_being_shown(value, cause):
    with pytest.raises(VariableError, match=cause) as error:
        _trust.name_files(value)
    assert "BEGIN" not in str(error.value)


def test_expired_ca_is_named():
    cas = [make_ca("old", days=10), FIRST]
    assert list(_trusted_cas.find_expired(cas, now=NOW)) == []
    [warning] = _trusted_cas.find_expired(cas, now=NOW + datetime.timedelta(days=11))
    assert "CN=old, which expired" in warning
