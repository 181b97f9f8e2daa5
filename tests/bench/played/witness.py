"""What a played host says as a witness."""

from __future__ import annotations

import contextlib

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from ansible_collections.quorate.kubernetes.plugins.module_utils._witness import _peers, _versions
from tests.bench.played.api import API_SERVER, Server
from tests.bench.played.etcd import LOCAL, OBJECTS

UNITS = {2379: OBJECTS.unit, 2380: OBJECTS.unit, 6443: API_SERVER}


def testify(host: Server, question: dict) -> dict:
    state = host.state
    has_api = not host.api_problem()
    labels = {name: node["metadata"]["labels"] for name, node in host.nodes().items()} if has_api else {}

    def probe(targets):
        return [bool(other := host.at(f"{address}:{port}")) and other.runs(UNITS[port]) for address, port in targets]

    def members():
        store, is_current = host.store() if host.runs(OBJECTS.unit) else None, False
        with contextlib.suppress(_model.NoQuorumError):
            store, is_current = host.reach([LOCAL, *question["endpoints"]]), True
        return store and {
            "is_current": is_current,
            "others": _peers.find_unexpected_members(
                store.read_cluster().members, expected=question["members"], probe=probe
            ),
        }

    def masters():
        nodes = {
            name: (host.other(name).state["address"], question["port"])
            for name, own in labels.items()
            if _peers.MASTER_LABEL in own
        }
        balancer = state["contents"].get(question["balancer"], "")
        return {
            "is_current": has_api,
            "others": _peers.find_unexpected_masters(
                nodes, balancer=balancer, expected=question["masters"], probe=probe
            ),
        }

    storage = "".join(state["contents"].get(path, "") for path in question["storage"])
    # Releases do not ask for them, and refuse an answer that has them.
    programs = question.get("programs")
    units = "\n".join(state["contents"].get(path, "") for path in programs["files"]) if programs else ""
    return {
        **({"versions": _versions.find_versions(units, directory=programs["directory"])} if programs else {}),
        "components": sorted(state["components"]),
        "contents": {path: state["contents"].get(path, "") for path in question["contents"]},
        "digests": {path: state["files"][path]["digest"] for path in question["digests"] if path in state["files"]},
        "encryption_keys": state["components"].get(API_SERVER, {}).get("named_keys", []),
        "members": members() if OBJECTS.unit in state["components"] else None,
        "masters": masters() if API_SERVER in state["components"] else None,
        "endpoints": _peers.find_unexpected_endpoints(
            storage, expected=list(question["members"].values()), probe=probe
        ),
        "nodes": [name for name, own in labels.items() if POOL not in own] if question["nodes"] else [],
    }
