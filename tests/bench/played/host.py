"""A played host: a Debian server whose state is one file. It answers the modules that the playbooks run on hosts.

Its state may say that it is C(dead), that it C(hangs), or which modules it C(fails).

The scenario large compares its answers with those of a real host.
"""

from __future__ import annotations

import copy
import json
import re
import time

from ansible_collections.quorate.kubernetes.plugins.module_utils import _mask, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import (
    _lost_address,
    _model,
    _plan,
    _reboot_observe,
    _runc_versions,
    _token_issuers,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._connections._model import UNCHECKED_FILE
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _member_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _model as _etcd_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _trust_store
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _admission, _node_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _claim
from tests import observations
from tests.bench.played import connections, witness
from tests.bench.played.api import API_SERVER, Server
from tests.bench.played.etcd import EVENTS, INSTANCES, OBJECTS
from tests.bench.played.machine import CHECK, Failure

FREE = 10**11
NO_SPACE = "No space left on device"


class Host(Server):
    """It has a method for each module. Those here need the disk, etcd and the API together."""

    def answer(self, module: str, arguments: dict) -> dict:
        if module in self.state.get("fails", ()):
            return {"failed": True, "msg": NO_SPACE}
        try:
            result = {"changed": False, **getattr(self, module)(arguments)}
        except (
            Failure,
            _etcd_model.EtcdError,
            _member_plan.MemberChangeRefused,
            _node_plan.NodeError,
            _version.VersionError,
        ) as error:
            return {"failed": True, "msg": str(error)}
        if result["changed"] and not arguments.get(CHECK):
            self.save()
        return result

    def witness(self, given):
        return {"testimony": witness.testify(self, given["question"])}

    def master_keys_info(self, given):
        contents = {path: self.state["contents"].get(path) or "" for path in given["paths"]}
        records = self.path(_claim.RECORDS)
        contents[_claim.RECORDS] = records.read_text() if records.exists() else ""
        return {"masked": _mask.apply_mask({"contents": contents, "corefiles": None}, given["mask"])}

    def connection_probe(self, given):
        return {"answer": connections.take_step(self, given)}

    def host_facts(self, given):
        state = self.state
        data = state["data"].get(OBJECTS.unit)
        kernel = {
            "modules": True,
            "cgroup": 2,
            "swap": False,
            "memory": state.get("memory_gib", 8) * 2**30,
            "memory_cgroup": True,
            "memory_class": state.get("memory_gib", 8),
            "cpus": 4,
        }
        subnet = "10.{}.{}.0/24".format(*state["address"].split(".")[2:])
        network = {"subnet": subnet, "stale": "", "silent": [], "confined": False}
        observation = {
            **observations.ordinary(state["address"]),
            **{section: state[section] for section in ("artifacts", "certificates", "files")},
            "components": self._observe_components(),
            "node": self.nodes([self.name]).get(self.name)
            if "kubelet" in state["components"] and self._ready_server() and not state.get("cannot_read_node")
            else None,
            "platform": {
                "architecture": "amd64",
                "kernel": "6.1.0",
                "python": "3.11.2",
                "hostname": self.name,
                "system": "debian 12",
            },
            "compressions": ["zlib"],
            "clock": time.time(),
            "commands": {name: f"/usr/sbin/{name}" for name in given.get("commands", ())},
            "kernel": {**kernel, "features": dict.fromkeys(given.get("features", ()), True)},
            "probes": {
                path: "filled" if data and path.endswith("/wal") else "absent" for path in given.get("probes", ())
            },
            "contents": {path: state["contents"].get(path) for path in given.get("contents", ())},
            "pod_network": network if "flanneld" in state["components"] else None,
            "objects": self._observe_objects() if given.get("objects_server") else None,
            "etcd": None,
            "reboot": self._observe_reboot() if given.get("reboot") else None,
            "space": dict.fromkeys(("/opt", "/var/lib", "/etc"), FREE),
            "unmanaged_services": [],
        }
        if state.get("unchecked"):
            observation["probes"][UNCHECKED_FILE] = "filled"
        if "kubelet" in state["components"]:
            observation["outdated_pods"] = state.get("outdated_pods", {})
        if observation["node"]:
            observation["rejected_pods"] = _admission.find_rejected_pods(observation["node"], state.get("pods", []))
        if state.get("trusted_cas"):
            observation["trusted_cas"] = state["trusted_cas"]
        observation.update(self._observe_files())
        if given.get("addons") and not self.api_problem():
            observation["addons"] = self._observe_addons()
        if asked := given.get("network"):
            abilities = {name: state.get("lacks", {}).get(name, "") for name in asked.get("abilities", ())}
            observation["network"] = {"abilities": abilities, "policies": state.get("policies", [])}
        if given.get("etcd_directory"):
            used = re.findall(r"--data-dir=(\S+)", state["contents"].get("/etc/systemd/system/etcd.service", ""))
            elsewhere = [directory for directory in used if data and directory != given["etcd_directory"]]
            disk = {"free": FREE, "snapshot": None, "sd_card": False, "elsewhere": elsewhere}
            observation["etcd"] = {
                **disk,
                **self._observe_member(OBJECTS),
                "member": f"{data['member']:x}" if data else None,
            }
        if given.get("etcd_events_directory"):
            observation["etcd_events"] = {
                "free": FREE,
                "data": EVENTS.unit in state["data"],
                "percent": 0.0,
                **self._observe_member(EVENTS),
            }
        return {"ansible_facts": {"host_observation": observation}}

    def _observe_files(self) -> dict:
        """The optional sections that come from the text of its files."""
        contents = self.state["contents"]
        sections = {
            "token_issuers": _token_issuers.find_in_unit(contents.get(_token_issuers.UNIT) or ""),
            "runc_versions": _runc_versions.find_in_texts(contents.get(path, "") for path in _runc_versions.FILES),
            "lost_address": _lost_address.find_in_units(contents, [self.state["address"]]),
        }
        return {name: section for name, section in sections.items() if section}

    def _observe_reboot(self) -> dict:
        boot, record = self.boot_id({})["boot"], self.path(_reboot_observe.RECORD)
        recorded = record.read_text() if record.exists() else ""
        return _reboot_observe.build_section(self.state.get("reboot_reasons", []), recorded=recorded, boot=boot)

    def _observe_components(self) -> dict:
        """A member that was removed exits at each start."""
        found = dict(self.state["components"])
        for name, instance in INSTANCES.items():
            if self.runs(name) and self._observe_member(instance)["trouble"] is None:
                found[name] = {**found[name], "unit": {**found[name]["unit"], "active": "activating"}}
        return found

    def components(self, given):
        components = [_model.parse(entry) for entry in given["components"]]
        plans = _plan.plan_all(components, self.state)
        actions = _plan.summarize_actions(components, plans)
        result = {"changed": any(plans), "plan": [str(step) for steps in plans for step in steps], "actions": actions}
        result["repairs"] = {
            one.name: reason for one, steps in zip(components, plans) if (reason := _plan.get_repair_reason(steps))
        }
        result["reasons"] = {
            one.name: reason for one, steps in zip(components, plans) if (reason := _plan.get_restart_reason(steps))
        }
        if given.get(CHECK):
            return result
        removed = {step.target: None for steps in plans for step in steps if step.verb == "remove"}
        for component in components:
            if problem := self._apply(component, actions.get(component.name), given):
                return {**result, "failed": True, "msg": problem}
        restarts = {
            name: {"at": time.time(), "seconds": 1.0} for name, action in actions.items() if action == _plan.RESTART
        }
        files = {**removed, **self.state["files"]}
        return {**result, "observation": {"components": self.state["components"], "files": files, "restarts": restarts}}

    def trust_store(self, given):
        wanted = _trust_store.compute_digests(given["cas"])
        changed = wanted != self.state.get("trusted_cas", {})
        if not given.get(CHECK):
            self.state["trusted_cas"] = wanted
        return {"changed": changed, "plan": ["run update-ca-certificates"] if changed else []}

    def components_info(self, given):
        causes = {
            name: self._why_not_ready(name) for name in given.get("names", self.state["components"]) if self.runs(name)
        }
        if given.get("required") and any(causes.values()):
            raise Failure("Not ready: " + "; ".join(f"{name}: {cause}" for name, cause in causes.items() if cause))
        restarts = {name: {"at": time.time(), "seconds": 1.0} for name in causes}
        return {"components": causes, **({"observation": {"restarts": restarts}} if "stopped" in given else {})}

    def _apply(self, component: _model.Component, action: str | None, given) -> str:
        """Apply one component. Returns why that has failed. A component that ran before is then rolled back."""
        name, former = component.name, copy.deepcopy(self.state) if action == _plan.RESTART else None
        if former and not given.get("allow_restart", True) and not self._why_not_ready(name):
            return f"{name}.service is ready by now, although it was down when this run gathered facts. It was not changed."
        unit = copy.deepcopy(self.state["components"].get(name, {}).get("unit", {}))
        if action:
            self._install(component)
        if action == "update" and component.state == _model.STARTED and "started" in unit:
            # Only files have changed, so the process is the same.
            self.state["components"][name]["unit"]["started"] = unit["started"]
        if component.state != _model.STARTED:
            return ""
        if action and name in INSTANCES:
            self._start_member(INSTANCES[name])
        cause = self._why_not_ready(name)
        if action and not cause:
            self._serve(name)
        if not cause or not given.get("wait", True):
            return ""
        if former:
            self.rollback_file.write_text(json.dumps(self.state["contents"]))
            self.state = former
        return f"{name} did not become ready: {cause}."

    def _why_not_ready(self, name: str) -> str:
        if name in INSTANCES:
            return "" if self.has_quorum(INSTANCES[name]) else "it has no quorum"
        if name == "kubelet":
            return "" if self._ready_server() else "no API server answers"
        return self.api_problem() if name == API_SERVER else ""

    def _serve(self, name: str) -> None:
        if name == API_SERVER:
            self._begin_to_serve()
        elif name == "kubelet":
            self._register()

    def systemd_service(self, given):
        name = given["name"].removesuffix(".service")
        if not given.get(CHECK) and not self._why_not_ready(name):
            self._serve(name)
        return {"changed": True}
