"""The rows of addons_extra."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._addons import _extra_checks, _rows
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._diagnosis import _secrets
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._addon_table import BUILT_IN

FILES, CHART = {"files": ["a"]}, {"chart": "oci://registry.example.com/a", "version": "1.0.0"}
AGENT = {**FILES, "namespace": "a", "pod_security": "privileged"}
SIGN = {"apiVersion": "v1", "kind": "Pod", "name": "a"}


def problems(extra):
    return [
        f"{one.what}. {one.remedy}" for one in _extra_checks.check_addons(extra, built_in=["coredns"], directory="/")
    ]


@pytest.mark.parametrize(
    "row",
    [
        FILES,
        CHART,
        AGENT,
        {"enabled": False},
        {"files": "a", "needs": "coredns", "timeout": "60", "wait": "no", "health": [SIGN]},
    ],
)
def test_accepted(row):
    assert problems({"x": row}) == []


@pytest.mark.parametrize(
    ("extra", "words"),
    [
        ({"My_App": FILES}, "lower-case"),
        ({"storage": FILES}, "addons_storage"),
        ({"x": None}, "enabled: false"),
        ({"x": {"text": ""}}, "neither objects nor a chart"),
        ({"x": {"file": ["a"]}}, "Did you mean files?"),
        ({"x": {**FILES, **CHART}}, "two add-ons"),
        ({"x": {**FILES, "rollback": False}}, "Remove rollback"),
        ({"x": {**FILES, "namespace": "A_b"}}, "x.namespace"),
        ({"x": {**CHART, "namespace": "A_b"}}, "x.namespace"),
        ({"x": {**CHART, "pod_security": "privileged"}}, "no namespace"),
        ({"x": {**AGENT, "pod_security": "root"}}, "x.pod_security"),
        ({"x": AGENT, "y": {**AGENT, "pod_security": "baseline"}}, "same level"),
        ({"x": {**FILES, "enabled": "ture"}}, "x.enabled"),
        ({"x": {**FILES, "enabled": None}}, "x.enabled"),
        ({"x": {**FILES, "timeout": "soon"}}, "x.timeout"),
        ({"x": {**FILES, "timeout": 0}}, "x.timeout"),
        ({"x": {**FILES, "health": [{"kind": "Pod"}]}}, "x.health"),
        ({"x": {**FILES, "needs": ["ingress"]}}, "Set addons_ingress"),
        ({"x": {**FILES, "needs": ["y"]}, "y": {"enabled": False}}, "needs y, which is not enabled"),
        ({"x": {**FILES, "needs": ["y"]}, "y": {**FILES, "needs": ["x"]}}, "x needs y needs x"),
        ({"x": CHART, "y": {**CHART, "release": "x"}}, "release default/x"),
    ],
)
def test_refused(extra, words):
    (problem,) = problems(extra)
    assert words in problem


def test_order():
    rows = _rows.parse_extra_addons(
        {
            "issuer": {**FILES, "needs": ["operator"]},
            "operator": CHART,
            "shop": CHART,
            "secrets": FILES,
            "off": {"enabled": "no"},
        }
    )
    ordered = _rows.sort_addons([*rows, BUILT_IN["ingress"], BUILT_IN["coredns"]])
    assert [row.name for row in ordered] == ["coredns", "ingress", "secrets", "operator", "issuer", "shop"]


def test_diagnose_hides_values_and_secrets_but_no_names():
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {a: from-a-secret}"
    extra = {"x": {**CHART, "namespace": "kube-system", "values": {"a": "from-a-value"}}, "y": {"text": secret}}
    assert {*_secrets.SecretFinder(directory="/", loader=None).secrets("addons_extra", extra, is_secret=True)} == {
        "from-a-secret",
        "from-a-value",
    }


def test_each_kind_of_the_component_table_has_its_row_and_its_definitions():
    assert tuple(row.kind for row in BUILT_IN.values() if row.kind) == _component_table.ADDONS
    found = {row.switch: row.definitions for row in BUILT_IN.values() if row.definitions}
    assert found == {"addons_load_balancer_addresses": ("metallb_definitions",), "addons_ingress": ("gateway_api",)}
