"""How API servers refuse expelled hosts."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import jinja2
import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _names
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _standalone
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization

ROOT = Path(__file__).resolve().parents[6]


def read_users(authorizer: dict[str, Any]) -> dict[str, str]:
    expression = authorizer["webhook"]["matchConditions"][0]["expression"]
    [users] = json.loads(expression.partition(".exists(")[0])
    return dict(users)


def test_authorizers_without_expelled_hosts() -> None:
    assert [one["type"] for one in _authorization.build_authorization_config([], unreachable="/x")["authorizers"]] == [
        "Node",
        "RBAC",
    ]


def test_webhook_denies_expelled_hosts_before_other_authorizers() -> None:
    first, *others = _authorization.build_authorization_config(["w3", "w2"], unreachable="/x")["authorizers"]
    assert [one["type"] for one in others] == ["Node", "RBAC"]
    nodes = [
        f"system:{program}:{name}" for name in ("w2", "w3") for program in ("node", "kube-proxy", "flannel", "netpol")
    ]
    assert read_users(first) == dict.fromkeys(["system:kube-proxy", *nodes], _authorization.NEVER)


@pytest.mark.parametrize("length", [4, 64, 253])
def test_a_long_list_is_split_into_expressions_that_an_api_server_accepts(length: int) -> None:
    revocations = {f"{number:0{length}}": "2027-01-01T00:00:00Z" for number in range(4000)}
    config = _authorization.build_authorization_config([], unreachable="/x", revocations=revocations)
    webhooks = config["authorizers"][:-2]
    assert [entry for one in webhooks for entry in read_users(one).items()] == list(revocations.items())
    assert len({one["name"] for one in webhooks}) == len(webhooks)
    for one in webhooks:
        is_banned, refusal = (condition["expression"] for condition in one["webhook"]["matchConditions"])
        assert len(is_banned) <= 100_000
        assert refusal == _authorization.REFUSAL


@pytest.mark.parametrize("node", ["w2", "n" * 46, "n" * 47, "n" * _names.MAX_NODE_NAME_LENGTH], ids=len)
def test_all_users_of_an_expelled_node_are_denied(node: str) -> None:
    """Each client certificate of a node for the API has its own user name, which contains the name of the node."""
    table = yaml.safe_load((ROOT / "roles/pki/vars/main/certificates.yml").read_text(encoding="utf-8"))[
        "__pki_certificates"
    ]
    table = _standalone.with_certificates(table, node=node)
    own = [
        row
        for kind in ("node", "kube_proxy", "flannel_kubernetes", "network_policy")
        for row in table[kind]
        if "client" in row["usages"]
    ]
    signed = {
        jinja2.Template(row["common_name"]).render(__pki_self={"name": node}): row["organizations"] for row in own
    }
    assert signed == {user: [group] for user, group in _authorization.get_node_users(node).items()}
    assert max(map(len, signed)) <= 64
