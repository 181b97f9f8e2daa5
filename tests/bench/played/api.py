"""The API on played hosts. An API server is ready if each etcd that it uses has a quorum, and it has the keys of the stored Secrets."""

from __future__ import annotations

import base64
import functools
import json
import re
import time

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _model as _etcd_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import (
    _admission,
    _api_servers,
    _cluster_state,
    _node_plan,
    _object_record,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._replicas import Workload
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from ansible_collections.quorate.kubernetes.plugins.module_utils._status._observe import PROBES
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _encryption, _objects
from tests import snapshots
from tests.bench.played.etcd import EVENTS, OBJECTS, Member, Store
from tests.bench.played.machine import CHECK, Failure

API_SERVER = "kube-apiserver"
ENCRYPTION = "/etc/kubernetes/kube-apiserver/encryption.yaml"
BALANCER = "/etc/kubernetes/load-balancer/haproxy.cfg"
ETCD_BALANCER = "/etc/kubernetes/etcd-load-balancer/haproxy.cfg"
CONDITIONS = {
    "NetworkUnavailable": "False",
    "MemoryPressure": "False",
    "DiskPressure": "False",
    "PIDPressure": "False",
    "Ready": "True",
}
CHAIN = "/etc/kubernetes/pki/ca-chain.crt"
SECRETS, CONFIG_MAPS, RECORDS = "/registry/secrets/", "/registry/configmaps/", "/played/records/"
ADDONS, DEPLOYMENTS = "/played/addons/", "/played/deployments/"
TOKEN = "bootstrap.kubernetes.io/token"

Keys = tuple[_encryption.EncryptionKey | None, ...]


@functools.lru_cache
def _keys(configuration: str) -> Keys:
    """The keys of an API server for Secrets. The first one encrypts, unless it is None."""
    resources = (yaml.safe_load(configuration) or {}).get("resources") or [{"providers": [{"identity": {}}]}]
    entries = [
        key for provider in resources[0]["providers"] for one in provider.values() for key in one.get("keys", [None])
    ]
    return tuple(entry and _encryption.EncryptionKey.from_entry(entry) for entry in entries)


@functools.lru_cache
def _plain(content: bytes, keys: Keys) -> bytes | None:
    if not _encryption.parse_prefix(content):
        return content
    return next(filter(None, (_encryption.decrypt(content, key) for key in keys if key)), None)


def _stored(thing: dict) -> dict[str, bytes]:
    """Path and value of an object, if a restore looks into it."""
    name = f"{thing['metadata'].get('namespace')}/{thing['metadata']['name']}"
    if thing.get("type") == TOKEN:
        data = {key: base64.b64decode(value).decode() for key, value in thing["data"].items()}
        return {SECRETS + name: snapshots.stored_object(data, kind=TOKEN)}
    if thing["kind"] == "Deployment":
        return {DEPLOYMENTS + name: b"{}"}
    return (
        {CONFIG_MAPS + name: snapshots.stored_object(thing.get("data") or {})} if thing["kind"] == "ConfigMap" else {}
    )


def _applied(store: Store, record: str) -> str | None:
    """The digest of the objects of a record, if the API still has them."""
    digest, *paths = json.loads(store.values.get(RECORDS + record, b"[null]"))
    return digest if store.values.keys() >= set(paths) else None


class Server(Member):
    """C(node) in its state is its Node in the API."""

    def api_problem(self) -> str:
        """Why its API server is not ready; empty if it is."""
        if not self.runs(API_SERVER):
            return "connection refused"
        try:
            stored = self._storage().values
            if listed := self.events_servers():
                self._reach_through(listed, port=EVENTS.port)
        except _etcd_model.EtcdError:
            return "it answers 500: [-]etcd failed"
        unreadable = [path for path, content in stored.items() if _plain(content, self._keys()) is None]
        return f"it answers 500: [-]informer-sync failed: it cannot decrypt {unreadable[0]}" if unreadable else ""

    def events_servers(self) -> list[str]:
        """Where its API server stores Events, if not with the other objects."""
        found = (
            re.search(r"--etcd-servers-overrides=/events#([^\s\"]+)", self._unit()) if self.runs(API_SERVER) else None
        )
        return found[1].split(";") if found else []

    def tokens(self) -> list[str]:
        """The tokens of pools that its API server accepts."""
        stored = {} if self.api_problem() else self._storage().values
        found = [
            _objects.parse_data(_plain(content, self._keys()))
            for path, content in stored.items()
            if "/bootstrap-token-" in path
        ]
        return [f"{one['token-id'].decode()}.{one['token-secret'].decode()}" for one in found]

    def nodes(self, names=None) -> dict[str, dict]:
        """The Nodes by name. Those without a running kubelet are NotReady."""
        found = {}
        for host in (
            self.everyone()
            if names is None
            else [self.other(name) for name in names if (self.folder / f"{name}.json").exists()]
        ):
            if node := host.state["node"]:
                lost = [
                    {**one, "status": "Unknown", "message": "Kubelet stopped posting node status."}
                    for one in node["status"]["conditions"]
                ]
                found[host.name] = (
                    node if host.runs("kubelet") else {**node, "status": {**node["status"], "conditions": lost}}
                )
        return found

    def _keys(self) -> Keys:
        return _keys(self.state["contents"].get(ENCRYPTION, ""))

    def _unit(self) -> str:
        return self.state["contents"][f"/etc/systemd/system/{API_SERVER}.service"]

    def _storage(self) -> Store:
        return self._reach_through(
            re.search(r"--etcd-servers=([^\s\"]+)", self._unit())[1].split(","), port=OBJECTS.port
        )

    def _reach_through(self, listed: list[str], *, port: int) -> Store:
        servers = self.balanced(ETCD_BALANCER) if listed[0].startswith("https://127.0.0.1:7") else listed
        return self.reach([one for one in servers if one.endswith(f":{port}")])

    def _ready_server(self, url: str = "") -> Server | None:
        """The API server that answers at a URL. Without one, or at the port of the load balancer, any that this host knows."""
        if url.endswith(":6443") and (named := self.at(url)):
            return None if named.api_problem() else named
        hosts = map(self.at, self.balanced(BALANCER)) if BALANCER in self.state["contents"] else self.everyone()
        return next((host for host in hosts if host and not host.api_problem()), None)

    def _server(self, given) -> Server:
        if not (found := self._ready_server(given.get("server", ""))):
            raise Failure(f"No API server is ready at {given.get('server')}.")
        return found

    def _problem_at(self, url: str) -> str:
        host = self.at(url)
        return host.api_problem() if host else "no route to host"

    def _put(self, values: dict[str, bytes]) -> None:
        store, key = self._storage(), self._keys()[0]
        for path, plain in values.items():
            store.values[path] = _encryption.encrypt(plain, key) if key and path.startswith(SECRETS) else plain
        store.save()

    def _begin_to_serve(self) -> None:
        """Clients write a Secret through each API server that becomes ready, and the CAs are published."""
        secret, bundle = {"written": str(time.time())}, {"ca.crt": self.state["contents"][CHAIN]}
        values = {f"{SECRETS}default/{self.name}": secret, f"{CONFIG_MAPS}kube-system/kube-root-ca.crt": bundle}
        self._put({path: snapshots.stored_object(data) for path, data in values.items()})

    def _register(self) -> None:
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        about = {
            "lastHeartbeatTime": now,
            "lastTransitionTime": now,
            "reason": "KubeletSaysSo",
            "message": "kubelet has enough of it",
        }
        new = {
            "metadata": {"name": self.name, "labels": {"kubernetes.io/hostname": self.name}, "annotations": {}},
            "spec": {"podCIDR": "10.244.0.0/24", "providerID": None, "taints": None, "unschedulable": None},
        }
        status = {
            "conditions": [{"type": kind, "status": value, **about} for kind, value in CONDITIONS.items()],
            "nodeInfo": {"kubeletVersion": f"v{self.version('kubelet')}", "architecture": "amd64"},
        }
        self.state["node"] = {**(self.state["node"] or new), "status": status}

    def _observe_objects(self) -> dict | None:
        if self.api_problem():
            return None
        store = self._storage()
        return {
            record: digest if _applied(store, record) == digest else None
            for record, digest in self.state["objects"].items()
        }

    def config_maps(self, namespace: str) -> list[str]:
        return [] if self.api_problem() else sorted(self._below(f"{CONFIG_MAPS}{namespace}/"))

    def _below(self, prefix: str) -> dict[str, bytes]:
        return {
            path.removeprefix(prefix): value
            for path, value in self._storage().values.items()
            if path.startswith(prefix)
        }

    def _observe_addons(self) -> dict:
        records = {name: text.decode() for name, text in self._below(ADDONS).items()}
        return {"records": records, "unhealthy": {}, "deployments": [*self._below(f"{DEPLOYMENTS}kube-system/")]}

    def addon_records(self, given):
        if given.get(CHECK) and not self._ready_server(given["server"]):
            return {"objects": [], "waiting": []}
        server = self._server(given)
        store, delete, records = server._storage(), given.get("delete", ()), given.get("records", {})
        if (delete or records) and not given.get(CHECK):
            for path in [
                *(path for one in delete for path in _stored({**one, "metadata": one})),
                *(ADDONS + name for name in records),
            ]:
                store.values.pop(path, None)
            store.values.update({ADDONS + name: text.encode() for name, text in records.items() if text})
            store.save()
        objects = [{**one, "action": "deleted"} for one in delete]
        return {
            "changed": bool(delete or records),
            "objects": objects,
            "waiting": [],
            "observation": {"addons": server._observe_addons()},
        }

    def manifests(self, given):
        result = {"changed": True, "objects": [], "waiting": []}
        if given.get(CHECK) and not self._ready_server(given.get("server", "")):
            return result
        server, objects = self._server(given), json.loads(given["documents"])
        if not (record := given.get("record")):
            return result
        digest = _object_record.compute_wanted_digest(objects, manager=given.get("field_manager", "quorate"))
        result["changed"] = _applied(server._storage(), record) != digest
        if not given.get(CHECK):
            values = {path: plain for one in objects for path, plain in _stored(one).items()}
            server._put({**values, RECORDS + record: json.dumps([digest, *values]).encode()})
            self.state["objects"][record] = digest
            self.save()
        return result

    def node(self, given):
        if given.get(CHECK) and not self._ready_server(given.get("server", "")):
            return _node_plan.build_result_without_server(given)
        self._server(given)
        wants = _node_plan.parse_nodes(given)
        nodes = self.nodes({*(want.name for want in wants), *given.get("wait_ready", ())})
        if given.get("skip_missing"):
            wants = [want for want in wants if want.name in nodes]
        changes = _node_plan.plan_changes(given.get("state", "present"), wants, nodes, by="quorate", force=False)
        for change in () if given.get(CHECK) else (one for one in changes if one.before):
            host, after = self.other(change.name), change.after
            kept = {"status": host.state["node"]["status"]}
            host.state["node"] = after and {
                **after,
                **kept,
                "spec": {"taints": None, "unschedulable": None, **after["spec"]},
            }
            host.save()
        late = {
            name: line for name in given.get("wait_ready", ()) for line in _node_plan.describe_not_ready([name], nodes)
        }
        result = {**_node_plan.build_result(changes), "waiting": [], "daemonset_pods": [], "not_ready": late}
        if given.get("state") == "drained" and not given.get(CHECK):
            result["moved"] = [name for name, one in self._applications().items() if one.get("node") in nodes]
        return {**result, "failed": True, "msg": ". ".join(late.values())} if late and not given.get(CHECK) else result

    def smoke_test(self, given):
        """Played nodes have no pods. Those with C(fails_smoke_test) in their state fail."""
        self._server(given)
        broken = [name for name in given["nodes"] if self.other(name).state.get("fails_smoke_test")]
        findings = [{"nodes": [name], "what": "a pod does not start", "cause": ""} for name in broken]
        working = [name for name in given["nodes"] if name not in broken]
        return {"outcome": {"nodes": working, "summary": "", "findings": findings, "skipped": False, "changed": False}}

    def nodes_info(self, given):
        self._server(given)
        result = {"nodes": _node_plan.summarize_nodes(self.nodes().values())}
        for summary in result["nodes"]:
            if summary["labels"].get(POOL) in given.get("pool_revisions", {}):
                state = self.other(summary["name"]).state
                summary["rejected_pods"] = _admission.find_rejected_pods(state["node"], state.get("pods", []))
        if given.get("volumes"):
            result["volumes"] = {
                host.name: host.state["volumes"] for host in self.everyone() if host.state.get("volumes")
            }
        if given.get("wave_limits"):
            # A test may write the limits into this file of a master.
            path = self.path("/wave_limits.json")
            result["wave_limits"] = json.loads(path.read_text()) if path.exists() else []
        return result

    def user_binding(self, given):
        self._server(given)
        return {"changed": True, "plan": []}

    def pool_nodes(self, given):
        """Played pools have no machines."""
        self._server(given)
        return {"nodes": [], "waiting": []}

    def expelled_nodes(self, given):
        self._server(given)
        nodes = [{"name": name} for name in given["names"]]
        changed = bool(nodes) and self.node({**given, "state": "absent", "nodes": nodes})["changed"]
        return {"changed": changed, "plan": [], "waiting": [], "service_accounts": [], "secrets": []}

    def api_servers_info(self, given):
        causes = {name: self._problem_at(url) for name, url in given["servers"].items()}
        problem = _api_servers.find_stop_problem(causes) if given.get("required") in (True, "True") else ""
        return {"servers": causes, **({"failed": True, "msg": problem} if problem else {})}

    def cluster_info(self, given):
        causes = {name: self._problem_at(url) for name, url in given["servers"].items()}
        servers = {
            name: {"version": "" if cause else self.other(name).version(API_SERVER), "cause": cause}
            for name, cause in causes.items()
        }
        for name, server in servers.items():
            if not server["cause"] and (emulated := self.other(name).emulated(API_SERVER)):
                server["emulated"] = emulated
        leader = min((name for name, cause in causes.items() if not cause), default="")
        result = {
            "servers": servers,
            "leaders": dict.fromkeys(("kube-controller-manager", "kube-scheduler"), leader) if leader else {},
            "addons": [{"kind": "Deployment", "name": "coredns", "reason": ""}] if leader else [],
            "addon_records": [*self.other(leader)._below(ADDONS)] if leader else [],
            "unread": [] if leader else ["nodes: no API server is ready"],
            **{name: [] for name in ("deprecated", "webhooks", "blocked_pods")},
        }
        if "nodes" in given.get("gather", ["nodes"]):
            result |= _cluster_state.describe_nodes(list(self.nodes().values()) if leader else [])
        if given.get("symptoms"):
            result["symptoms"] = {question: {} for question in PROBES if leader}
            # A test may write the results of some probes into this file of a master.
            if leader and self.path("/symptoms.json").exists():
                result["symptoms"] |= json.loads(self.path("/symptoms.json").read_text())
        if given.get("etcd_endpoints"):
            result["etcd"] = self.etcd_info({"endpoints": given["etcd_endpoints"], "required": False})
        return result

    def upgrade_info(self, given):
        """A test may write what the cluster has into /upgrade_info.json of a master."""
        path = self.path("/upgrade_info.json")
        found = json.loads(path.read_text()) if path.exists() else {}
        return {
            **{name: found.get(name, []) if given["version"] else [] for name in ("unstable_apis", "releases")},
            "refused_pods": [pod for pod in found.get("refused_pods", []) if pod["node"] in given["drains"]],
            "unread": [],
        }

    def applications_info(self, given):
        """A test may write the applications into /applications.json of a master, each with its node and its state."""
        self._server(given)
        applications = self._applications()
        if given.get("moment", "before") != "before":
            broken = {name: "0 of 1 pods are ready" for name in given["wait_ready"] if applications[name].get("breaks")}
            accepted = {name: broken[name] for name in broken if Workload.parse(name).matches(given["accept_downtime"])}
            missing = {name: state for name, state in broken.items() if name not in accepted}
            waiting = [f"{name}: {state}" for name, state in missing.items()]
            return {"waiting": waiting, "missing": missing, "tolerated": accepted}
        if given.get("returning_node"):
            return {
                "ready": {
                    name: (1, 1) for name, one in applications.items() if one.get("node") == given["returning_node"]
                }
            }
        options = {node: entry for batch in given.get("batches", ()) for node, entry in batch.items()}
        nodes = {name: one["node"] for name, one in applications.items() if one.get("node") in options}
        down = [name for name, node in nodes.items() if not (options[node]["drained"] and options[node]["surge"])]
        return {"ready": dict.fromkeys(applications, (1, 1)), "downtime": dict.fromkeys(down, "it has one replica")}

    def _applications(self) -> dict[str, dict]:
        path = self.path("/applications.json")
        return json.loads(path.read_text()) if path.exists() else {"Deployment kube-system/coredns": {}}

    def audit_log_info(self, given):
        # Few runs need it.
        from ansible_collections.quorate.kubernetes.plugins.modules.audit_log_info import ClientFinder

        apis = {f"{api['api_version']}/{api['plural']}" for api in given["apis"]}
        return ClientFinder(apis).read(str(self.path(given["path"])))

    def api_clients_info(self, given):
        self._server(given)
        return {"workloads": []}

    def service_account_tokens_info(self, given):
        self._server(given)
        return {"seconds": 3607, "secrets": []}

    def encrypted_objects(self, given):
        server = self._server(given)
        found = {
            path: _plain(content, server._keys())
            for path, content in server._storage().values.items()
            if path.startswith(SECRETS)
        }
        if not given.get(CHECK):
            server._put(found)
        return {"changed": True, "objects": {"secrets": len(found)}}

    def restored_nodes(self, given):
        self._server(given)
        return {"waiting": []}

    restored_dns = restored_nodes
