"""Expelled hosts: their record, the authorization configuration that denies them, and the secrets to rotate."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._inventory import _expulsion
from ansible_collections.quorate.kubernetes.plugins.module_utils._inventory._expulsion import ExposedSecrets, Expulsion
from ansible_collections.quorate.kubernetes.plugins.module_utils._inventory._record import RecordError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory, inventory_problems

ROOT = Path(__file__).resolve().parents[5]
NOW = 1797494400.0  # 2026-12-17T08:00:00Z
W2 = Expulsion("w2", "2026-12-17T08:00:00Z", "2027-12-17T08:00:00Z")


# --- record ------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("days", "end"),
    [
        pytest.param(365, "2027-12-17T08:00:00Z", id="default"),
        pytest.param(730, "2028-12-16T08:00:00Z", id="longer"),
        pytest.param(30, "2027-12-17T08:00:00Z", id="shortened, older certificates may be valid for a year"),
    ],
)
def test_host_is_denied_until_its_last_certificate_expires(days: int, end: str) -> None:
    assert _expulsion.expelled("w2", now=NOW, days=days) == Expulsion("w2", "2026-12-17T08:00:00Z", end)


def test_record_is_written_and_read() -> None:
    assert _expulsion.parse("# by hand\n\n" + _expulsion.render([W2])) == [W2]


def test_error_names_an_invalid_line() -> None:
    with pytest.raises(
        RecordError, match=r"Line 2 of expelled_hosts\.txt cannot be read: .w2 is bad.\. Write it as: HOST expelled at 2026"
    ):
        _expulsion.parse("\nw2 is bad\n")


@pytest.mark.parametrize(
    ("days", "remaining"), [pytest.param(364, [W2], id="certificates still valid"), pytest.param(366, [], id="certificates expired")]
)
def test_entry_is_removed_after_the_certificates_have_expired(days: int, remaining: list[Expulsion]) -> None:
    assert _expulsion.unexpired([W2], now=NOW + days * _expulsion.DAY) == remaining


@pytest.mark.parametrize(
    ("groups", "refused"),
    [
        pytest.param({"workers": ["w1", "w2"]}, True, id="expelled host in the inventory"),
        pytest.param({"workers": ["w1"]}, False, id="removed from the inventory"),
        pytest.param({"workers": ["w1", "w2"], "leaving": ["w2"]}, False, id="removal in progress"),
    ],
)
def test_expelled_name_in_the_inventory_is_a_problem(groups: dict[str, list[str]], *, refused: bool) -> None:
    inventory = Inventory({"masters": ["m1"], **groups}, {}, {"m1": "192.0.2.1", "w1": "192.0.2.2", "w2": "192.0.2.3"}, {}, expulsions=[W2])
    result = [problem for problem in inventory_problems(inventory) if "expelled" in problem.what]
    assert [problem.hosts for problem in result] == [("w2",)] * refused
    assert all("Give a new machine another name" in problem.remedy for problem in result)


# --- authorization -----------------------------------------------------------------------------------------------------


def test_authorizers_without_expelled_hosts() -> None:
    assert [one["type"] for one in _expulsion.authorization([], unreachable="/x")["authorizers"]] == ["Node", "RBAC"]


def test_webhook_denies_expelled_hosts_before_other_authorizers() -> None:
    first, *others = _expulsion.authorization(["w3", "w2"], unreachable="/x")["authorizers"]
    assert [one["type"] for one in others] == ["Node", "RBAC"]
    [condition] = first["webhook"]["matchConditions"]
    refused = json.loads(condition["expression"].removeprefix("request.user in ").partition(" && ")[0])
    nodes = [f"system:{program}:{name}" for name in ("w2", "w3") for program in ("node", "kube-proxy", "flannel")]
    assert refused == ["system:kube-proxy", *nodes]


def test_all_users_of_an_expelled_node_are_denied() -> None:
    """Each client certificate of a node for the API has its own user name, which contains the name of the node."""
    table = yaml.safe_load((ROOT / "roles/pki/vars/main/certificates.yml").read_text(encoding="utf-8"))["__pki_certificates"]
    own = [row for kind in ("node", "flannel_kubernetes") for row in table[kind] if "client" in row["usages"]]
    signed = {row["common_name"].replace("{{ __pki_self.name }}", "w2"): row["organizations"] for row in own}
    assert signed == {user: [group] for user, group in _expulsion.users("w2").items()}


# --- exposed secrets ---------------------------------------------------------------------------------------------------

POD: dict[str, Any] = {
    "metadata": {"namespace": "shop", "name": "cart-0"},
    "spec": {
        "serviceAccountName": "cart",
        "imagePullSecrets": [{"name": "registry"}],
        "containers": [
            {
                "name": "cart",
                "env": [
                    {"name": "A", "valueFrom": {"secretKeyRef": {"name": "database", "key": "password"}}},
                    {"name": "B", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "b"}}},
                ],
                "envFrom": [{"secretRef": {"name": "payment"}}, {"configMapRef": {"name": "settings"}}],
            }
        ],
        "initContainers": [{"name": "first", "env": [{"name": "C", "valueFrom": {"secretKeyRef": {"name": "setup", "key": "c"}}}]}],
        "volumes": [
            {"name": "tls", "secret": {"secretName": "certificate"}},
            {"name": "all", "projected": {"sources": [{"secret": {"name": "part"}}, {"serviceAccountToken": {"path": "token"}}]}},
            {"name": "disk", "csi": {"driver": "x", "nodePublishSecretRef": {"name": "storage"}}},
            {"name": "settings", "configMap": {"name": "settings"}},
            {"name": "scratch", "emptyDir": {}},
        ],
    },
}


def test_all_secrets_of_a_pod_are_reported() -> None:
    names = ("certificate", "database", "part", "payment", "registry", "setup", "storage")
    assert _expulsion.exposed_by([POD, POD]) == ExposedSecrets(("shop/cart",), tuple(f"shop/{name}" for name in names))


@pytest.mark.parametrize(
    ("kinds", "exposed", "words"),
    [
        pytest.param(["worker"], ExposedSecrets(), [], id="worker without Secrets"),
        pytest.param(["worker"], ExposedSecrets(secrets=("shop/database",)), ["shop/database", "service-account-token"], id="worker"),
        pytest.param(["etcd"], ExposedSecrets(), ["the authority etcd", "all Secrets"], id="etcd host"),
        pytest.param(
            ["etcd", "master"],
            ExposedSecrets(secrets=("shop/database",)),
            ["signs tokens", "encrypt Secrets", "kubernetes and front_proxy", "the authority etcd", "all Secrets"],
            id="master",
        ),
    ],
)
def test_secrets_to_rotate(kinds: list[str], exposed: ExposedSecrets, words: list[str]) -> None:
    result = _expulsion.to_rotate(kinds, exposed)
    assert len(result) == len(words)
    assert [word for word, line in zip(words, result) if word not in line] == []


@pytest.mark.parametrize(
    ("kinds", "unreachable_masters", "words"),
    [
        pytest.param(["worker"], [], ["Switch off w2", "expelled_hosts.txt", "knows of no Secrets"], id="worker"),
        pytest.param(["worker"], ["m3"], ["Switch off", "expelled_hosts", "m3 did not answer", "no Secrets"], id="unreachable master"),
    ],
)
def test_report(kinds: list[str], unreachable_masters: list[str], words: list[str]) -> None:
    result = _expulsion.report(["w2"], kinds=kinds, exposed=ExposedSecrets(), unreachable_masters=unreachable_masters)
    assert len(result) == len(words)
    assert [word for word, line in zip(words, result) if word not in line] == []


def test_report_warns_about_an_expelled_master() -> None:
    assert "controls the cluster" in _expulsion.report(["m3"], kinds=["master"], exposed=ExposedSecrets(), unreachable_masters=[])[-1]
