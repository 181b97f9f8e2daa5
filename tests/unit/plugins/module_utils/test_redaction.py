"""Secrets leave a text, and its cause stays."""

from __future__ import annotations

import base64
import json
import urllib.parse

import pytest
from cryptography.hazmat.primitives.asymmetric import ec, rsa

from ansible_collections.quorate.kubernetes.plugins.module_utils import _redaction
from ansible_collections.quorate.kubernetes.plugins.module_utils._diagnosis import _observe
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from tests.cluster.secrets import secrets_in_text

KNOWN = 'p@ss/"wörd" 100%'


@pytest.mark.parametrize(
    "text",
    [
        "password=hunter2 next",
        "DB_PASSWORD: hunter2",
        '{"identitytoken":"a hunter2"}',
        r'msg="{\"password\":\"a hunter2\"}"',
        "passphrase='a hunter2'",
        "--oidc-client-secret hunter2",
        "--token=hunter2",
        '--config-file="x --token=hunter2"',
        "Authorization: Basic hunter2",
        'curl -H "Authorization: Bearer hunter2"',
        "proxyconnect http://anna:hunter2@proxy:3128",
        "http://anna@example.com:a/b@hunter2@[2001:db8::1]:3128",
        "https://hunter2@example.com/",
        "https://example.com/a?X-Amz-Signature=hunter2&b",
        "AWS_SECRET_ACCESS_KEY=hunter2",
        "rejected eyJhbGciOiJFUzI1NiJ9.eyJzdWIiOiJhIn0.hunter2",
        "joins with abcdef.hunter2789abcdef.",
    ],
)
def test_secret_is_known_by_its_form(text):
    assert "hunter2" not in _redaction.Redactor().redact(text)


@pytest.mark.parametrize(
    "text",
    [
        "--tls-private-key-file=/etc/kubernetes/kubelet/server.key --enable-bootstrap-token-auth=true",
        'MountVolume.SetUp failed for volume "tls" : secret "web" not found',
        f'containerID="containerd://{"0123456789abcdef" * 4}"',
        f"docker://registry.example.com:5000/app@sha256:{'0123456789abcdef' * 4}",
        "k8s.io/kubernetes/pkg/kubelet/kuberuntime/kubeGenericRuntimeManager/computePodActions",
        'Get "https://192.0.2.1:6443/api/v1/namespaces/default/secrets?limit=500": connection refused',
        'token_cleaner.go:103] reason="KubernetesDefaultServiceCIDRInconsistentIPv"',
        "passed=3 bypass=1 signal=KILL author=anna",
    ],
)
def test_harmless_text_stays(text):
    assert _redaction.Redactor(["true", "a"]).redact(text) == text


@pytest.mark.parametrize(
    "form",
    [KNOWN, json.dumps(KNOWN), json.dumps(json.dumps(KNOWN)), urllib.parse.quote(KNOWN, safe=""), KNOWN.encode().hex()]
    + [base64.b64encode(f"{user}:{KNOWN}".encode()).decode() for user in ("a", "ab", "abc")],
)
def test_known_value_is_found_in_each_encoding(form):
    redacted = _redaction.Redactor([KNOWN]).redact(f"before {form} after")
    assert (secrets_in_text(redacted, {"known": KNOWN}), _redaction.MASK in redacted, len(redacted) < 35) == (
        set(),
        True,
        True,
    )


@pytest.mark.parametrize(
    "key", [ec.generate_private_key(ec.SECP256R1()), rsa.generate_private_key(65537, 2048)], ids=["ecdsa", "rsa"]
)
def test_private_key_is_found_in_a_journal(key):
    pem = _x509.dump_private_key(key).decode()
    lines = [f"2026-01-01T00:00:00 kubelet: {line}" for line in pem.splitlines()]
    text = "\n".join([*lines, json.dumps(pem), base64.b64encode(pem.encode()).decode()])
    assert secrets_in_text(_redaction.Redactor().redact(text), {"key": pem}) == set()


def test_environment_of_a_unit_stays_on_the_host(tmp_path):
    (tmp_path / "a.env").write_text("LICENCE='from the file'\nETCD_INITIAL_CLUSTER_STATE=existing\n")
    unit = (
        '[Service]\nEnvironment="HTTPS_PROXY=http://anna:a%%21b-proxy@proxy:3128" \\\n  OTHER=continued-line\n'
        f"#Environment=OLD=commented-out\nEnvironment=NODE_NAME=worker-0001\nEnvironmentFile=-{tmp_path}/*.env\nExecStart=/bin/a\n"
    )
    shown = _observe.mask_environment(unit)
    assert [word for word in ("anna", "continued", "commented") if word in shown] == []
    assert [
        word for word in ("HTTPS_PROXY=", "OTHER=", "EnvironmentFile=-/", "ExecStart=/bin/a") if word not in shown
    ] == []
    redactor = _redaction.Redactor(_observe.find_environment_secrets(unit))
    assert (
        redactor.redact("a!b-proxy, continued-line, from the file, worker-0001, existing")
        == "(secret), " * 3 + "worker-0001, existing"
    )


def test_journal_has_no_output_of_containers():
    entries = [{"MESSAGE": "a"}, {"MESSAGE": "b", "CONTAINER_ID": "1"}, {"MESSAGE": [99, 255]}, {"MESSAGE": None}]
    output = "\n".join(
        json.dumps({"__REALTIME_TIMESTAMP": "1000", "SYSLOG_IDENTIFIER": "dockerd", **one}) for one in entries
    )
    assert [
        line.partition(" dockerd: ")[2][:2] for line in _observe.format_journal(f"{output}\n{{cut").splitlines()
    ] == [
        "a",
        "c\ufffd",
        "(a",
    ]


def test_huge_journal_keeps_its_last_whole_lines():
    text = "".join(f"line {number} {'x' * 4000}\n" for number in range(1000))
    kept = _observe.keep_last_lines(text)
    assert (len(kept) <= _observe.MAX_JOURNAL_BYTES, kept.startswith("line "), text.endswith(kept)) == (
        True,
        True,
        True,
    )
