"""The filter unit_arguments repeats a flag if its program does not split it at commas."""

from __future__ import annotations

import collections

import pytest

from ansible_collections.quorate.kubernetes.plugins.filter.unit_arguments import unit_arguments
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream import _repeated_flags, _schema


def list_values(name, value):
    return [line.strip(' \\"').removeprefix(f"--{name}=") for line in unit_arguments({name: value}).splitlines()]


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        ("service-account-issuer", ["b", "a", "b"], ["b", "a"]),
        ("service_account_key_file", ["/a", "/b"], ["/a", "/b"]),
        ("tls-sni-cert-key", ["a.crt,a.key:x,y", ["b.crt", "b.key"]], ["a.crt,a.key:x,y", "b.crt,b.key"]),
        ("oidc-required-claim", {"a": "b,c", "d": True}, ["a=b,c", "d=true"]),
        ("cpu-manager-policy-options", ["a=true", "b=true"], ["a=true", "b=true"]),
        ("reserved-memory", ["0:memory=1Gi", "1:memory=2Gi"], ["0:memory=1Gi", "1:memory=2Gi"]),
        ("iface", ["eth1", "eth0"], ["eth1", "eth0"]),
    ],
)
def test_repeated(name, value, expected):
    assert list_values(name, value) == expected


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        ("api-audiences", ["a", "b"], "a,b"),
        ("service-cluster-ip-range", ["10.96.0.0/16", "fd00::/112"], "10.96.0.0/16,fd00::/112"),
        ("kube-reserved", {"cpu": 1, "pid": 9}, "cpu=1,pid=9"),
        ("service-account-issuer", "a,b", "a,b"),
        ("service-account-issuer", ["a"], "a"),
        ("tls-sni-cert-key", ["a.crt", "a.key"], "a.crt,a.key"),
        ("tls-sni-cert-key", ["a.crt,a.key:x", "y"], "a.crt,a.key:x,y"),
        ("reserved-memory", ["0:memory=1Gi", "hugepages-1Gi=2Gi"], "0:memory=1Gi,hugepages-1Gi=2Gi"),
        ("oidc-required-claim", ["a=b", "c"], "a=b,c"),
    ],
)
def test_what_works_with_commas_stays_as_it_is(name, value, expected):
    assert list_values(name, value) == [expected]


def test_all_programs_and_versions_agree_on_the_repeated_flags():
    types = collections.defaultdict(set)
    for schema in _schema.load_all():
        for flags in schema.flags.values():
            for name, kind in flags.items():
                types[name].add(kind)
    repeated = {_repeated_flags.REPEATED, _repeated_flags.REPEATED_PAIR}
    assert {name: kinds for name, kinds in types.items() if len(kinds) > 1 and kinds & repeated} == {}
