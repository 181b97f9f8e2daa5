"""What becomes of each value of a snapshot. tests/integration/api restores such a copy with etcd and an API server."""

from __future__ import annotations

import base64
import dataclasses
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _encryption,
    _objects,
    _restore_plan,
    _restore_report,
    _snapshot,
)
from tests.snapshots import stored_object, with_networks

OLD, NEW, LOST = (_encryption.EncryptionKey(name, name.encode().ljust(32)) for name in ("old", "new", "lost"))
NAMESAKE = _encryption.EncryptionKey("new", bytes(32))
CURRENT = _restore_plan.CurrentCredentials(
    NEW, ["secrets", "widgets.example.com"], frozenset({b"TkVX"}), ["signs"], {"web": "abcdef.current"}
)
OBJECT = stored_object({"password": "a"})
TOKEN_TYPE = "kubernetes.io/service-account-token"


def decide(path, content, *, keys=(OLD, NEW), **current):
    plan = _restore_plan.RestorePlan(
        dataclasses.replace(CURRENT, **current), None if keys is None else {key.name: key for key in keys}
    )
    return plan.transform(_snapshot.StoredValue(path, content)), plan


def under(key, plain=OBJECT):
    return _encryption.encrypt(plain, key) if key else plain


@pytest.mark.parametrize(
    ("path", "before", "current", "after"),
    [
        pytest.param("secrets/a/b", NEW, {}, NEW, id="current key"),
        pytest.param("secrets/a/b", OLD, {}, NEW, id="former key"),
        pytest.param("secrets/a/b", NAMESAKE, {"keys": [NAMESAKE]}, NEW, id="another key of the same name"),
        pytest.param("secrets/a/b", None, {}, NEW, id="encryption was turned on"),
        pytest.param("secrets/a/b", None, {"resources": ["*.*"]}, NEW, id="wildcard"),
        pytest.param("masterleases/a", None, {"resources": ["*.*"]}, None, id="wildcard and no resource"),
        pytest.param("example.com/widgets/a/b", None, {}, NEW, id="custom resource"),
        pytest.param("secrets/a/b", None, {"resources": []}, None, id="no encryption"),
        pytest.param("configmaps/a/b", OLD, {}, NEW, id="encryption was turned off"),
        pytest.param("configmaps/a/b", None, {}, None, id="never encrypted"),
        pytest.param("secrets/a/b", OLD, {"keys": None, "key": None}, OLD, id="configuration of the user"),
    ],
)
def test_key_of_a_value(path, before, current, after):
    content, plan = decide(f"/registry/{path}", under(before), **current)
    assert (content, plan.encrypted) == (under(after), int(before != after))


@pytest.mark.parametrize("key", [LOST, NAMESAKE])
def test_value_that_no_key_decrypts_is_left_out_and_noted(key):
    content, plan = decide("/registry/secrets/a/b", under(key))
    assert (content, plan.unreadable) == (None, {key.name: ["/registry/secrets/a/b"]})


@pytest.mark.parametrize("content", [b'{"kind":"Secret"}', b"apiVersion: v1", b"\xd9\xd9\xf7\xa0"])
def test_secret_of_another_storage_media_type_is_not_damaged(content):
    assert decide("/registry/secrets/a/b", content)[0] == under(NEW, content)


def test_values_of_other_programs_stay():
    assert decide("/coreos.com/network/config", under(LOST))[0] == under(LOST)


def pem(*bodies):
    return "".join(
        f"-----BEGIN CERTIFICATE-----\n{body[:2]}\n{body[2:]}\n-----END CERTIFICATE-----\n" for body in bodies
    )


def bootstrap_token(secret, group="system:bootstrappers:quorate-pool:web"):
    return {"token-id": "abcdef", "token-secret": secret, "auth-extra-groups": group}


@pytest.mark.parametrize(
    ("path", "data", "stays"),
    [
        ("configmaps/shop/kube-root-ca.crt", {"ca.crt": pem("TkVX")}, True),
        ("configmaps/shop/kube-root-ca.crt", {"ca.crt": pem("TkVX", "T0xE")}, False),
        ("configmaps/kube-system/extension-apiserver-authentication", {"a": pem("TkVX"), "b": pem("T0xE")}, False),
        ("configmaps/kube-system/quorate-kubelet-ca", {"ca.crt": pem("T0xE")}, False),
        ("configmaps/shop/own-ca", {"ca.crt": pem("T0xE")}, True),
        ("secrets/kube-system/bootstrap-token-abcdef", bootstrap_token("current"), True),
        ("secrets/kube-system/bootstrap-token-abcdef", bootstrap_token("replaced"), False),
        ("secrets/kube-system/bootstrap-token-abcdef", bootstrap_token("own", group="system:bootstrappers:own"), True),
        ("secrets/kube-system/quorate-pool-web", {"definition.json": json.dumps(pem("TkVX"))}, True),
        ("secrets/kube-system/quorate-pool-web", {"definition.json": json.dumps(pem("TkVX", "T0xE"))}, False),
        ("secrets/kube-system/quorate-pool-ended", {"definition.json": "{}"}, False),
        ("secrets/kube-system/quorate-pool-of-a-user", {"password": "a"}, True),
    ],
)
def test_no_dropped_ca_or_token_returns(path, data, stays):
    content, plan = decide(f"/registry/{path}", under(OLD, stored_object(data)))
    assert (content, len(plan.outdated)) == ((under(NEW, stored_object(data)), 0) if stays else (None, 1))


@pytest.mark.parametrize(
    ("signer", "fields", "current", "keeps"),
    [
        pytest.param("signs", {"kind": TOKEN_TYPE}, {}, True, id="trusted key"),
        pytest.param("dropped", {"kind": TOKEN_TYPE}, {}, False, id="dropped key"),
        pytest.param("", {"kind": TOKEN_TYPE}, {}, True, id="unknown key"),
        pytest.param("dropped", {"kind": TOKEN_TYPE, "immutable": True}, {}, True, id="immutable"),
        pytest.param("dropped", {"kind": TOKEN_TYPE}, {"signing_keys": None}, True, id="keys of the user"),
        pytest.param("dropped", {"kind": "Opaque"}, {}, True, id="token of another cluster"),
    ],
)
def test_token_of_a_dropped_key_is_removed(signer, fields, current, keeps):
    data = {"namespace": "a", "token": base64.urlsafe_b64encode(json.dumps({"kid": signer}).encode()).decode() + ".b.c"}
    content, plan = decide("/registry/secrets/a/b", under(NEW, stored_object(data, **fields)), **current)
    assert (_encryption.decrypt(content, NEW), bool(plan.renewed)) == (
        stored_object(data if keeps else {"namespace": "a"}, **fields),
        not keeps,
    )


def test_damaged_object_is_restored_as_it_is():
    damaged = _objects.PREFIX + b"\x12\xff"
    assert decide("/registry/secrets/kube-system/bootstrap-token-abcdef", under(OLD, damaged))[0] == under(NEW, damaged)


SERVICES, DUAL = ["10.96.0.0/16"], ["10.96.0.0/16", "fd00:96::/112"]


@pytest.mark.parametrize(
    ("services", "subnets", "inventory", "expected"),
    [
        pytest.param(SERVICES, ["10.244.1.0/24"], {}, "", id="the same"),
        pytest.param([], [], {}, "", id="snapshot does not tell"),
        pytest.param(["damaged"], ["damaged"], {}, "", id="damaged"),
        pytest.param(["10.97.0.0/16"], [], {}, "service network is 10.97.0.0/16", id="other services"),
        pytest.param(DUAL, [], {}, "fd00:96::/112", id="no longer dual-stack"),
        pytest.param(DUAL, [], {"api_flags": ["service-cluster-ip-range"]}, "", id="dual-stack by a flag"),
        pytest.param(SERVICES, [], {"services": DUAL}, "fd00:96::/112", id="now dual-stack"),
        pytest.param(SERVICES, ["10.128.1.0/24"], {}, "pod subnets such as 10.128.1.0/24", id="other pods"),
        pytest.param(SERVICES, ["10.244.1.0/24"], {"pods": ["10.244.0.0/14"]}, "", id="wider pod network"),
        pytest.param(SERVICES, ["10.128.1.0/24", "10.244.1.0/24"], {}, "", id="one wrong Node"),
        pytest.param(SERVICES, ["10.128.1.0/24"], {"controller_flags": ["allocate-node-cidrs"]}, "", id="own subnets"),
        pytest.param(
            SERVICES,
            ["10.244.1.0/24", "fd01::/64"],
            {"pods": ["10.244.0.0/16", "fd02::/52"]},
            "fd02::/52",
            id="other IPv6 pods",
        ),
    ],
)
def test_networks_of_the_snapshot_have_to_fit_the_inventory(services, subnets, inventory, expected):
    _content, plan = decide("/registry/servicecidrs/kubernetes", with_networks(_objects.SERVICE_CIDRS_FIELD, *services))
    for number, subnet in enumerate(subnets):
        plan.transform(
            _snapshot.StoredValue(f"/registry/minions/w{number}", with_networks(_objects.POD_CIDRS_FIELD, subnet))
        )
    usual = {"pods": ["10.244.0.0/16"], "services": SERVICES, "api_flags": [], "controller_flags": []}
    problem = _restore_report.explain_network_mismatch(plan, **{**usual, **inventory})
    assert expected in problem if expected else not problem
