"""etcd on played hosts. Its members follow joins, removals and dead hosts. The guards are those of the real modules."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import re
import secrets
import shutil
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from unittest import mock

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import (
    _access_plan,
    _client,
    _member_plan,
    _model,
    _snapshot_plan,
)
from ansible_collections.quorate.kubernetes.plugins.modules import etcd_access, etcd_member, etcd_quorum, etcd_version
from ansible_collections.quorate.kubernetes.plugins.modules.etcd_snapshot import find_newest
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _encryption, _snapshot
from tests import snapshots
from tests.bench.played.machine import CHECK, Failure, Machine

LOCAL = "https://127.0.0.1:2379"
NODES = "/played/nodes"
DRILL = "/var/lib/quorate/drill"


@dataclasses.dataclass(frozen=True)
class Instance:
    """The etcd of the objects, or that for Events."""

    unit: str
    port: int
    bootstrap: str


OBJECTS = Instance("etcd", 2379, "/etc/etcd/bootstrap.env")
EVENTS = Instance("etcd-events", 2382, "/etc/etcd/events-bootstrap.env")
INSTANCES = {one.unit: one for one in (OBJECTS, EVENTS)}


def _identity(*words: str) -> int:
    return int(hashlib.sha256(" ".join(words).encode()).hexdigest()[:15], 16)


def values_of(snapshot: Path) -> dict[str, bytes]:
    return {value.path: value.content for value in _snapshot.read_values(snapshot)}


class Store:
    """What the members of one cluster agree on, in a file of its own. C(values) are stored and encrypted as real API servers do it."""

    def __init__(self, host: Machine, instance: Instance, identity: int) -> None:
        self._host, self.instance, self.identity = host, instance, identity
        self._path = host.folder / ".etcd" / f"{identity:x}.json"
        self.exists = self._path.exists()
        found = json.loads(self._path.read_text()) if self.exists else {}
        self.members: list[dict] = found.get("members", [])
        self.values = {path: bytes.fromhex(content) for path, content in found.get("values", {}).items()}
        self.leader: int = found.get("leader", 0)
        self.users: dict[str, list[str]] = found.get("users", {})
        self.requires_user: bool = found.get("requires_user", False)
        self.revision: int = found.get("revision", 1000)
        self.replaces: dict[str, list[int]] = found.get("replaces", {})

    def save(self) -> None:
        self._path.parent.mkdir(exist_ok=True)
        values = {path: content.hex() for path, content in self.values.items()}
        access = {"users": self.users, "requires_user": self.requires_user}
        log = {"leader": self.leader, "revision": self.revision, "replaces": self.replaces}
        self._path.write_text(json.dumps({"members": self.members, "values": values, **log, **access}))

    def bootstrap(self, initial_cluster: str, token: str) -> None:
        pairs = [one.split("=") for one in initial_cluster.split(",")]
        self.members = [
            {"id": _identity(token, name), "name": name, "peer": peer, "learner": False} for name, peer in pairs
        ]
        self.save()

    def live(self) -> dict[int, Machine]:
        """The host of each member that runs with its data."""
        hosts = {member["id"]: self._host.at(member["peer"]) for member in self.members}
        unit = self.instance.unit
        return {
            identity: host
            for identity, host in hosts.items()
            if host
            and host.runs(unit)
            and host.state["data"].get(unit) == {"cluster": self.identity, "member": identity}
        }

    def ready(self) -> dict[int, Machine]:
        """The host of each voter that answers through the quorum."""
        voters = [member["id"] for member in self.members if not member["learner"]]
        live = {identity: host for identity, host in self.live().items() if identity in voters}
        return live if 2 * len(live) > len(voters) else {}

    def read_cluster(self) -> _model.EtcdCluster:
        live, ready = self.live(), self.ready()
        leader = self.leader if self.leader in ready else next(iter(ready), 0)
        members, health = [], {}
        for one in sorted(self.members, key=lambda one: one["name"]):
            identity, client = one["id"], f"{one['peer'].rpartition(':')[0]}:{self.instance.port}"
            members.append(
                _model.Member(identity, one["name"], (one["peer"],), (client,) if one["name"] else (), one["learner"])
            )
            if identity in live:
                version = live[identity].version(self.instance.unit)
                status = _model.MemberStatus(
                    identity, version, "3.6.0", leader, 2, 5, 2**20, 2**20, 2**31, one["learner"]
                )
                health[identity] = _model.MemberHealth(
                    True, identity in ready, "" if identity in ready else "it is a learner", status
                )
            elif one["name"]:
                health[identity] = _model.MemberHealth(live=False, ready=False, cause="connection refused")
        return _model.EtcdCluster(self.identity, tuple(members), health)


class Member(Machine):
    """C(data) in its state says to which member and cluster the data of each instance belongs."""

    def store(self, instance: Instance = OBJECTS) -> Store | None:
        """The cluster that its data belongs to."""
        data = self.state["data"].get(instance.unit)
        return Store(self, instance, data["cluster"]) if data else None

    def has_quorum(self, instance: Instance = OBJECTS) -> bool:
        store = self.store(instance)
        return bool(store) and self in store.ready().values()

    def reach(self, endpoints: Sequence[str]) -> Store:
        """The cluster of the first endpoint that answers through the quorum."""
        for url in filter(None, endpoints):
            host, instance = self.at(url), EVENTS if url.endswith(f":{EVENTS.port}") else OBJECTS
            if host and host.has_quorum(instance):
                return Store(self, instance, host.state["data"][instance.unit]["cluster"])
        raise _model.NoQuorumError(f"No etcd member answers through the quorum ({', '.join(filter(None, endpoints))}).")

    def _reach(self, given) -> Store:
        return self.reach([given.get("endpoint", LOCAL), *given.get("endpoints", ())])

    def _start_member(self, instance: Instance) -> None:
        """At its first start, a member bootstraps a cluster or takes the entry that was added for it."""
        settings = dict(re.findall(r"(?m)^ETCD_INITIAL_(\w+)=(.*)", self.state["contents"].get(instance.bootstrap, "")))
        if instance.unit in self.state["data"] or not settings.get("CLUSTER"):
            return
        if settings["CLUSTER_STATE"] == "new":
            store = Store(self, instance, _identity(instance.unit, settings["CLUSTER_TOKEN"]))
            if not store.exists:
                store.bootstrap(settings["CLUSTER"], settings["CLUSTER_TOKEN"])
        else:
            store = self.reach([f"{one.rpartition(':')[0]}:{instance.port}" for one in settings["CLUSTER"].split(",")])
        self._become_member(store)

    def _become_member(self, store: Store) -> None:
        if not (entry := next((one for one in store.members if self.at(one["peer"]) is self), None)):
            return
        entry["name"] = self.name
        store.save()
        self.state["data"][store.instance.unit] = {"cluster": store.identity, "member": entry["id"]}

    def _observe_member(self, instance: Instance) -> dict:
        store, quorum = self.store(instance), self.has_quorum(instance)
        answers = bool(store) and self in store.live().values()
        cluster = f"{store.identity:x}" if store else None
        trouble = "" if quorum else "RAFT NO LEADER" if answers else None
        return {"cluster": cluster, "quorum": quorum, "trouble": trouble, "damage": self.damage(instance.unit)}

    def damage(self, unit: str) -> str:
        return self.state["data"].get(unit.removesuffix(".service"), {}).get("damage", "")

    def damage_data(self, unit: str = OBJECTS.unit) -> None:
        """The member fails with this data from now on."""
        self.state["data"][unit]["damage"] = "panic: failed to open database: invalid database"
        self.state["components"][unit]["unit"].update(active="failed", process=False)
        self.save()

    def etcd_info(self, given):
        try:
            return {"reachable": True, **_client.describe_cluster(self._reach(given).read_cluster())}
        except _model.EtcdError as error:
            if given.get("required", True):
                raise
            return {
                "reachable": False,
                "cause": str(error),
                "damage": self.damage(given.get("own_member", {}).get("unit", "")),
            }

    def etcd_quorum(self, given):
        guard = _Guard(self, given)
        result = guard.wait_until_allowed()
        if given.get("required", True) and not result["allowed"]:
            return {**result, "failed": True, "msg": result["explanation"]}
        transferee = guard.transfer_leadership(apply=not given.get(CHECK)) if result["allowed"] else None
        return {**result, "changed": bool(transferee), **({"new_leader": transferee} if transferee else {})}

    def etcd_member(self, given):
        member, state = _Membership(self, given), given.get("state", "present")
        if (
            given.get(CHECK)
            and state in ("learner", "present")
            and (not self.state["certificates"] or member.needs_earlier_tasks())
        ):
            plan = _member_plan.predict_steps(given["name"], learner=state == "learner")
            return {"changed": True, "plan": plan, "initial_cluster": "", "cluster": {}}
        steps = member.plan() if given.get(CHECK) else []
        plan = [str(step) for step in steps] if given.get(CHECK) else member.apply_all()
        cluster = _client.describe_cluster(member.cluster) if member.cluster else {}
        return {
            "changed": bool(plan),
            "plan": plan,
            "initial_cluster": member.build_initial_cluster(steps),
            "cluster": cluster,
        }

    def etcd_access(self, given):
        """Users with the roles that etcd has by itself. Only flannel_store: etcd needs others."""
        wanted = _access_plan.parse_options(_parameters(etcd_access, given))
        if wanted.roles:
            raise NotImplementedError("Played members have no roles.")
        if given.get(CHECK) and not _Client(self, given).is_reachable():
            return {"changed": True, "plan": []}
        store = self._reach(given)
        current = _access_plan.AccessControl(
            {}, {name: frozenset(roles) for name, roles in store.users.items()}, store.requires_user
        )
        plan = [str(step) for step in _access_plan.plan_access(wanted, current, own_user="root")]
        if not given.get(CHECK):
            store.users = {
                name: sorted(roles)
                for name, roles in {**current.users, **wanted.users}.items()
                if name not in wanted.absent
            }
            store.requires_user = current.enabled if wanted.enabled is None else wanted.enabled
            store.save()
        return {"changed": bool(plan), "plan": plan}

    def etcd_version(self, given):
        """Played data has no format, so only the guards apply."""
        with mock.patch.object(_client, "EtcdClient", return_value=_Client(self, given)):
            change = etcd_version.EtcdVersion(_parameters(etcd_version, given))
        plan = [sentence for _arguments, sentence in change.steps]
        found = {
            "kind": change.verdict.kind,
            "order": change.order,
            "versions": change.versions,
            "advice": list(change.verdict.warnings),
        }
        return {"changed": bool(plan), "plan": plan, **found}

    def etcd_maintenance(self, given):
        return {"plan": [], "cluster": _client.describe_cluster(self._reach(given).read_cluster())}

    def etcd_encryption_info(self, given):
        found = [_encryption.parse_prefix(content) for content in self._reach(given).values.values()]
        keys = Counter(name for _provider, name in filter(None, found))
        return {"keys": dict(keys), "unencrypted": found.count(None), "paths": ["secrets"] if keys else []}

    def etcd_snapshot(self, given):
        path, state = self.path(given["path"]), given.get("state", "present")
        if state == "listed":
            return {"changed": False, "path": given["path"], "newest": find_newest(str(path))}
        if state == "set_aside":
            return {"changed": False, "path": given["path"]}
        result = {"changed": state != "verified", "path": given["path"]}
        if given.get(CHECK):
            return result
        if state == "present":
            self._save(self._reach(given), path)
            result["removed"] = _snapshot_plan.list_expired(
                [one.name for one in path.parent.iterdir()], int(given.get("keep", 0))
            )
            for name in result["removed"]:
                path.with_name(name).unlink()
        if not path.exists():
            raise Failure(f"There is no snapshot {given['path']} on this host.")
        if state == "restored":
            self._restore(path, given)
        data = path.read_bytes()
        facts = {
            "revision": 5,
            "keys": 5,
            "size": len(data),
            "version": "3.6.0",
            "hash": 1,
            "sha256": hashlib.sha256(data).hexdigest(),
        }
        return {**result, "snapshot": facts}

    def _save(self, store: Store, path: Path) -> None:
        nodes = {host.name: host.state["node"] for host in self.everyone() if host.state["node"]}
        path.parent.mkdir(parents=True, exist_ok=True)
        values = {**store.values, NODES: json.dumps(nodes).encode()}
        snapshots.write(path, values, first_revision=store.revision - len(values))

    def etcd_data(self, given):
        """No played member lags."""
        if not (store := self.store()):
            return {"member": {}}
        ids = {name: f"{self.state['data'][OBJECTS.unit][name]:x}" for name in ("cluster", "member")}
        member = {**ids, "term": 2, "index": store.revision, "replaces": store.replaces}
        if damage := self.damage(OBJECTS.unit):
            member["damage"] = damage
        elif given.get("snapshot"):
            path = self.path(given["path"])
            self._save(store, path)
            member["sha256"] = hashlib.sha256(path.read_bytes()).hexdigest()
        return {"member": member}

    def etcd_fence(self, given):
        self._reach(given)
        return {"changed": True, "plan": []}

    def etcd_drill(self, given):
        directory, result = self.path(DRILL), {}
        if given.get(CHECK):
            return result
        if given["state"] == "drilled":
            values = values_of(directory / "snapshot.db")
            digests = {
                name: hashlib.sha256(values[name]).hexdigest() for name in given.get("names", ()) if name in values
            }
            result = {"objects": sum(path.startswith("/registry/") for path in values), "digests": digests}
        shutil.rmtree(directory, ignore_errors=True)
        return result

    def _restore(self, path: Path, given) -> None:
        if self.runs(OBJECTS.unit):
            raise Failure("etcd.service runs on this host.")
        store = Store(self, OBJECTS, _identity(OBJECTS.unit, given["token"]))
        if not store.exists:
            store.values = values_of(path)
            store.revision = int(given.get("minimum_revision", store.revision))
            store.replaces = given.get("replaces", {})
            nodes = json.loads(store.values.pop(NODES, b"{}"))
            store.bootstrap(given["initial_cluster"], given["token"])
            for host in self.everyone():
                host.state["node"] = nodes.get(host.name)
                host.save()
        self._become_member(store)


def _parameters(module, given) -> dict:
    """The arguments with their defaults. Nothing changes while a played host waits, so it does not."""
    own = {name: value for name, value in given.items() if not name.startswith("_ansible")}
    return {**ArgumentSpecValidator(module.ARGUMENT_SPEC).validate(own).validated_parameters, "wait": 0, "timeout": 0}


class _Client:
    """What the modules need of EtcdClient."""

    def __init__(self, host: Member, given) -> None:
        self._host, self._given = host, given

    def store(self) -> Store:
        return self._host._reach(self._given)

    def read_cluster(self) -> _model.EtcdCluster:
        return self.store().read_cluster()

    def find_quorum_endpoint(self) -> str:
        return next(one.clients[0] for one in self.read_cluster().members if one.clients)

    def is_reachable(self) -> bool:
        return self._host.etcd_info({**self._given, "required": False})["reachable"]

    def move_leader(self, transferee: int, **_options) -> None:
        store = self.store()
        store.leader = transferee
        store.save()


class _Guard(etcd_quorum.EtcdQuorum):
    def __init__(self, host: Member, given) -> None:
        super().__init__(_parameters(etcd_quorum, given), check_mode=bool(given.get(CHECK)))
        self._played, self._client = host, _Client(host, given)

    def _is_running(self, unit: str) -> bool:
        return self._played.runs(unit.removesuffix(".service"))


class _Membership(etcd_member.EtcdMember):
    def __init__(self, host: Member, given) -> None:
        super().__init__(_parameters(etcd_member, given), check_mode=bool(given.get(CHECK)))
        self._played, self._client = host, _Client(host, given)
        self._unit = self._params["unit"].removesuffix(".service")

    def _observe_host(self) -> _member_plan.MemberHost:
        ids = self._played.state["data"].get(self._unit)
        data = (
            _member_plan.MemberData(filled=True, member=ids["member"], cluster=ids["cluster"])
            if ids
            else _member_plan.MemberData()
        )
        running, damage = (
            self._played.runs(self._unit),
            self._played.damage(self._unit) if self._params["rejoin"] else "",
        )
        return _member_plan.MemberHost(
            self._params["name"], tuple(self._params["peer_urls"]), data, running=running, damage=damage
        )

    def _apply(self, step: _member_plan.MemberStep) -> None:
        if step.verb == _member_plan.STOP:
            self._played.state["components"][self._unit]["unit"].update(active="inactive", process=False)
        elif step.verb == _member_plan.BACK_UP:
            del self._played.state["data"][self._unit]
        elif step.verb == _member_plan.MOVE_LEADER:
            self._client.move_leader(step.member)
        else:
            self._change_members(step)
        self._played.save()

    def _change_members(self, step: _member_plan.MemberStep) -> None:
        store, peers = self._client.store(), self._params["peer_urls"]
        entry = next((one for one in store.members if one["id"] == step.member), {})
        if step.verb == _member_plan.ADD:
            store.members.append({"id": secrets.randbits(60), "name": "", "peer": peers[0], "learner": True})
        elif step.verb == _member_plan.REMOVE:
            store.members.remove(entry)
        elif step.verb == _member_plan.UPDATE:
            entry["peer"] = peers[0]
        elif step.member in store.live():
            entry["learner"] = False
        else:
            raise _model.EtcdError(f"{step.member:x} was not promoted: it did not respond.")
        store.save()
