"""Signing requests, read by the library cryptography."""

from __future__ import annotations

import base64

import pytest
from cryptography import x509

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _request
from tests.cluster.stolen_token import Machine, Target, foreign_request

TARGET = Target(None, "", {}, "10.0.1", ("m1", "10.0.1.1"))


@pytest.mark.parametrize("name", ["a", "web-1", "i-0123456789abcdef0.eu-central-1.compute.internal"])
@pytest.mark.parametrize(("usage", "has_names"), [("client", False), ("server", True)])
def test_request_asks_for_the_claim_and_nothing_else(name, usage, has_names):
    request = Machine(TARGET, name).signing_request(usage=usage)
    parsed = x509.load_pem_x509_csr(base64.b64decode(request["spec"]["request"]))
    assert parsed.is_signature_valid
    assert parsed.subject.rfc4514_string() == f"CN=system:node:{name},O=system:nodes"
    assert [str(one.value) for extension in parsed.extensions for one in extension.value] == [
        name,
        "10.0.1.100",
    ] * has_names
    claim = _request.parse_claim(request)
    assert (claim.name, claim.address, claim.usage) == (name, "10.0.1.100", usage)


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("name", "web-2"),
        ("name", ""),
        ("name", "wéb"),
        ("address", "10.0.1"),
        ("address", "010.0.1.100"),
        ("key", "not base64"),
        ("key", "ä"),
        ("key", "AAAA"),
        ("signature", "A" * 4000),
    ],
)
def test_other_annotation_is_no_claim(key, value):
    request = Machine(TARGET, "web-1").signing_request()
    request["metadata"]["annotations"][f"quorate.io/{key}"] = value
    assert _request.parse_claim(request) is None


@pytest.mark.parametrize(
    "change", [{"usages": ["digital signature", "client auth", "cert sign"]}, {"signerName": "example.com/other"}]
)
def test_other_spec_is_no_claim(change):
    request = Machine(TARGET, "web-1").signing_request()
    assert _request.parse_claim({**request, "spec": {**request["spec"], **change}}) is None


def test_second_request_in_the_same_text_is_no_claim():
    machine = Machine(TARGET, "web-1")
    request = machine.signing_request()
    texts = [
        base64.b64decode(one["spec"]["request"])
        for one in (foreign_request(machine, "CN=system:node:m1,O=system:nodes"), request)
    ]
    request["spec"]["request"] = base64.b64encode(b"".join(texts)).decode()
    assert _request.parse_claim(request) is None


@pytest.mark.parametrize("name", ["Web-1", "10.0.1.5", "web_1", "w" * 50])
def test_name_that_a_denial_would_miss_is_refused(name):
    assert _request.parse_claim(Machine(TARGET, name).signing_request()) is None
