"""A played host: a healthy Debian server whose whole state is one file. It answers the modules of site, upgrade and status.

Its state may say that it is C(dead), that it C(hangs), or which modules it C(fails).

The scenario large holds its answers against those of a real host.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
import re
import time
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model, _observe, _plan, _timer_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _node_plan, _object_record
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model as _pki_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _x509
from tests import claims, observations

# All played hosts share a key, which protects nothing.
KEY = ec.derive_private_key(1, ec.SECP256R1())
REQUEST = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([])).sign(KEY, hashes.SHA256())
FREE = 10**11
CONDITIONS = {"NetworkUnavailable": "False", "MemoryPressure": "False", "DiskPressure": "False", "PIDPressure": "False", "Ready": "True"}
READ = re.compile(r".*/(bootstrap\.env|authorization\.yaml|\w[\w-]*\.json)")
"""The files whose content a run may ask for."""


class Host:
    """Each public method is the module of its name."""

    def __init__(self, folder: Path, name: str) -> None:
        self.name, self._folder = name, folder
        self.state = json.loads((folder / f"{name}.json").read_text())
        self.root = folder / name
        """Has the real files of its lock and its history."""

    @classmethod
    def create(cls, folder: Path, name: str, address: str) -> Host:
        sections = ("artifacts", "certificates", "components", "contents", "files", "objects")
        (folder / f"{name}.json").write_text(json.dumps({"address": address, "node": None, **{one: {} for one in sections}}))
        return cls(folder, name)

    def save(self) -> None:
        (new := self._folder / f"{self.name}.new").write_text(json.dumps(self.state))
        new.replace(self._folder / f"{self.name}.json")

    def answer(self, module: str, arguments: dict) -> dict:
        if module in self.state.get("fails", ()):
            return {"failed": True, "msg": "No space left on device"}
        result = {"changed": False, **getattr(self, module)(arguments)}
        if result["changed"] and not arguments.get("_ansible_check_mode"):
            self.save()
        return result

    # --- the host itself

    def ping(self, _arguments):
        return {"ping": "pong"}

    def host_facts(self, given):
        state = self.state
        runs = "etcd" in state["components"]
        member = {"free": FREE, "trouble": "" if runs else None, "quorum": runs, "snapshot": None, "sd_card": False, "elsewhere": []}
        member.update(member=self._member(self.name) if runs else None, cluster="1" if runs else None)
        kernel = {"modules": True, "cgroup": 2, "swap": False, "memory": 2**33, "memory_cgroup": True}
        network = {"subnet": "10.244.0.0/24", "stale": "", "silent": [], "confined": False}
        observation = {
            **observations.ordinary(state["address"]),
            **{section: state[section] for section in ("artifacts", "certificates", "components", "files", "node")},
            "platform": {"architecture": "amd64", "kernel": "6.1.0", "python": "3.11.2", "hostname": self.name, "system": "debian 12"},
            "compressions": ["zlib"],
            "clock": time.time(),
            "commands": {name: f"/usr/sbin/{name}" for name in given.get("commands", ())},
            "kernel": {**kernel, "features": dict.fromkeys(given.get("features", ()), True)},
            "probes": {path: "filled" if runs and path.endswith("/wal") else "absent" for path in given.get("probes", ())},
            "contents": {path: state["contents"].get(path) for path in given.get("contents", ())},
            "pod_network": network if "flanneld" in state["components"] else None,
            "objects": state["objects"] if given.get("objects_server") and "kube-apiserver" in state["components"] else None,
            "etcd": member if given.get("etcd_directory") else None,
            "reboot": {"reasons": [], "planned": False, "rebooted": False, "boot": "1"} if given.get("reboot") else None,
            "space": dict.fromkeys(("/opt", "/var/lib", "/etc"), FREE),
            "unmanaged_services": [],
        }
        if asked := given.get("network"):
            abilities = {name: state.get("lacks", {}).get(name, "") for name in asked.get("abilities", ())}
            observation["network"] = {"abilities": abilities, "policies": state.get("policies", [])}
        if given.get("etcd_events_directory"):
            runs = "etcd-events" in state["components"]
            observation["etcd_events"] = {
                "free": FREE,
                "data": runs,
                "cluster": "2" if runs else None,
                "trouble": "" if runs else None,
                "quorum": runs,
                "percent": 0.0,
            }
        return {"ansible_facts": {"host_observation": observation}}

    def history_info(self, given):
        return {"runs": [json.loads(path.read_text()) for path in sorted(claims.history(self.root).glob("*.json"))[-given["number"] :]]}

    def artifacts(self, given):
        self.state["artifacts"].update({one["path"]: one["sha256"] for one in given["files"]})
        self.state["artifacts"].update({one["path"]: f"link:{one['target']}" for one in given["symlinks"]})
        return {"changed": True, "observation": {"artifacts": self.state["artifacts"]}}

    def certificates(self, given):
        if given["state"] == "requested":
            request = {"pem": REQUEST.public_bytes(serialization.Encoding.PEM).decode(), "new_key": True}
            return {"requests": {one["path"]: request for one in given["certificates"]}}
        for one in given.get("certificates", ()):
            self._write(_model.File(one["path"], one["content"], _pki_model.CERTIFICATE_MODE, one["owner"], one["group"]))
            self._write(_model.File(one["key"], "", "0600", one["owner"], one["group"]))
            about = {"key": one["key"], "key_matches": True, "public_key": _x509.public_digest(KEY.public_key())}
            self.state["certificates"][one["path"]] = {"pem": one["content"], "authority": one["authority"], **about}
        for one in given.get("trust", ()):
            self._write(_model.File(one["path"], one["content"], one["mode"], one["owner"], one["group"]))
        return {"changed": given["state"] == "present", "observation": {one: self.state[one] for one in ("certificates", "files")}}

    def components(self, given):
        components = [_model.parse(entry) for entry in given["components"]]
        plans = _plan.plans(components, self.state)
        actions = _plan.actions(components, plans)
        result = {"changed": any(plans), "plan": [str(step) for steps in plans for step in steps], "actions": actions}
        result["reasons"] = {one.name: reason for one, steps in zip(components, plans) if (reason := _plan.restart_reason(steps))}
        if given.get("_ansible_check_mode"):
            return result
        for component in components:
            if component.name in actions:
                self._start(component)
        restarts = {name: {"at": time.time(), "seconds": 1.0} for name, action in actions.items() if action == _plan.RESTART}
        return {**result, "observation": {"components": self.state["components"], "files": self.state["files"], "restarts": restarts}}

    def timer(self, given):
        name, units = given["name"], "/etc/systemd/system"
        texts = {f"{units}/{name}.service": given["service"], f"{units}/{name}.timer": given["timer"]}
        files = [
            *(_model.File(path, text, "0700") for path, text in given["files"].items()),
            *(_model.File(*one, "0600") for one in texts.items()),
        ]
        (link,) = _timer_plan.links(f"{name}.timer", given["timer"])
        if not given.get("_ansible_check_mode"):
            for file in files:
                self._write(file)
            self.state["files"][link] = {**self.state["files"][files[-1].path], "digest": f"link:{files[-1].path}", "mode": "0777"}
            self.state["components"][name] = {
                "unit": dataclasses.asdict(_model.Unit(static=True)),
                "recorded": [*(file.path for file in files), link],
                **{key: {} for key in ("directories", "users")},
                **dict.fromkeys(("replaced", "reloaded"), ""),
                **{key: [] for key in ("named_keys", "altered", "drift")},
            }
        return {"changed": True}

    def _write(self, file: _model.File) -> None:
        attributes = {name: getattr(file, name) for name in ("digest", "mode", "owner", "group")}
        self.state["files"][file.path] = {**attributes, "changed": time.time()}
        if READ.fullmatch(file.path):
            self.state["contents"][file.path] = file.content

    def _start(self, component: _model.Component) -> None:
        files = self.state["files"]
        for path in self.state["components"].pop(component.name, {}).get("recorded", ()):
            del files[path]
        if component.state == _model.ABSENT:
            return
        for path in set(component.watch) & self.state["artifacts"].keys():
            files[path] = {"digest": self.state["artifacts"][path], "mode": "0644", "owner": "root", "group": "root", "changed": 0}
        inputs = _model.inputs_digest(component, files)
        for file in (*component.written(), _model.inputs_file(component, inputs)):
            self._write(file)
        # The units of the operating system among them run once.
        has_process = bool(component.unit) and "Type=oneshot" not in component.unit
        command = re.search(r"(?m)^ExecStart=(\S+)", component.unit)
        program = command[1] if command and has_process else ""
        unit = _model.Unit("active", enabled=True, invocation="1", process=has_process, program=program, inputs=inputs, started=time.time())
        record = _observe.record_of(component)
        self.state["components"][component.name] = {
            "unit": dataclasses.asdict(unit),
            "directories": {one.path: [one.mode, one.owner, one.group] for one in component.directories},
            "users": dict.fromkeys(record["users"], True),
            "recorded": record["files"],
            "replaced": "",
            "reloaded": record["reloaded"],
            **{name: [] for name in ("named_keys", "altered", "drift")},
        }
        if component.name == "etcd":
            claims.history(self.root).with_name("components").mkdir(parents=True, exist_ok=True)
        if component.name == "kubelet":
            self._register(version=Path(program).parent.name)

    def _register(self, *, version: str) -> None:
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        about = {"lastHeartbeatTime": now, "lastTransitionTime": now, "reason": "KubeletSaysSo", "message": "kubelet has enough of it"}
        new = {
            "metadata": {"name": self.name, "labels": {"kubernetes.io/hostname": self.name}, "annotations": {}},
            "spec": {"podCIDR": "10.244.0.0/24", "providerID": None, "taints": None, "unschedulable": None},
        }
        status = {
            "conditions": [{"type": kind, "status": value, **about} for kind, value in CONDITIONS.items()],
            "nodeInfo": {"kubeletVersion": f"v{version}", "architecture": "amd64"},
        }
        self.state["node"] = {**(self.state["node"] or new), "status": status}

    # --- the API and etcd, which are healthy

    def _others(self, names=None) -> list[Host]:
        return [Host(self._folder, name) for name in names or sorted(path.stem for path in self._folder.glob("*.json"))]

    def _masters(self) -> list[Host]:
        return self._others(sorted(path.stem for path in self._folder.glob("m*.json")))

    def _version(self, component: str) -> str:
        return Path(self.state["components"][component]["unit"]["program"]).parent.name

    @staticmethod
    def _member(name: str) -> str:
        return hashlib.sha256(name.encode()).hexdigest()[:16]

    def manifests(self, given):
        objects = json.loads(given["documents"])
        self.state["objects"][given["record"]] = _object_record.wanted_digest(objects, manager="quorate")
        return {"changed": True, "objects": [], "waiting": []}

    def node(self, given):
        wants = _node_plan.all_wanted(given)
        hosts = {host.name: host for host in self._others([want.name for want in wants])}
        nodes = {name: host.state["node"] for name, host in hosts.items() if host.state["node"]}
        changes = _node_plan.changes(given.get("state", "present"), wants, nodes, by="quorate", force=False)
        for change in () if given.get("_ansible_check_mode") else (one for one in changes if one.before):
            host = self if change.name == self.name else hosts[change.name]
            host.state["node"] = {**change.after, "spec": {"taints": None, "unschedulable": None, **change.after["spec"]}}
            host.save()
        late = {name: line for name in given.get("wait_ready", ()) for line in _node_plan.not_ready([name], nodes)}
        result = {**_node_plan.report(changes), "waiting": [], "daemonset_pods": [], "not_ready": late}
        return {**result, "failed": True, "msg": ". ".join(late.values())} if late and not given.get("_ansible_check_mode") else result

    def api_servers_info(self, given):
        return {"servers": dict.fromkeys(given["servers"], "")}

    def cluster_info(self, given):
        result = {
            "servers": {host.name: {"version": host._version("kube-apiserver"), "cause": ""} for host in self._masters()},
            "leaders": {"kube-controller-manager": "m1", "kube-scheduler": "m1"},
            "addons": [{"kind": "Deployment", "name": "coredns", "reason": ""}],
            **{name: [] for name in ("deprecated", "webhooks", "blocked_pods", "unread")},
        }
        if "nodes" in given.get("gather", ["nodes"]):
            result["nodes"] = _node_plan.summaries([host.state["node"] for host in self._others() if host.state["node"]])
        return {**result, **({"etcd": self.etcd_info({})} if given.get("etcd_endpoints") else {})}

    def etcd_info(self, _given):
        members = [
            {
                "name": host.name,
                "id": self._member(host.name),
                "leader": host.name == "m1",
                "version": host._version("etcd"),
                "client_urls": [f"https://{host.state['address']}:2379"],
                "peer_urls": [f"https://{host.state['address']}:2380"],
                "cause": "",
                "healthy": True,
                "learner": False,
                "live": True,
                "raft_index": 5,
                "term": 2,
                "storage_version": "3.6.0",
                "database_size": 2**20,
                "database_used": 2**20,
                "database_quota": 2**31,
            }
            for host in self._masters()
        ]
        number = len(members)
        quorum = {"voters": number, "healthy": number, "learners": 0, "quorum": number // 2 + 1, "spare": (number - 1) // 2}
        return {"reachable": True, "alarms": [], "cluster_id": "1", "leader": "m1", "members": members, "quorum": quorum}

    def etcd_quorum(self, given):
        return {"allowed": True, "explanation": "", "leader": self.name == "m1", "cluster": self.etcd_info(given)}

    def etcd_member(self, _given):
        return {"plan": [], "initial_cluster": ""}

    def etcd_downgrade(self, _given):
        return {}

    def etcd_snapshot(self, given):
        return {"changed": True, "path": given["path"], "snapshot": {}, "removed": []}
