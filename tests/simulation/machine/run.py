"""One run without Ansible: calls the real steps, and gives them the topology and the answers of the hosts."""

from __future__ import annotations

import hashlib
import time
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._base import Refused
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _expulsion
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _claim, _cluster_lock_step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _pool_secrets
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import (
    _applied,
    _inventory_records,
    _memory,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client, _remote_state, _state
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import (
    _host_report,
    _pki_summary,
    _witness_action,
)
from tests import tasks
from tests.simulation.machine.model import Cluster, Host, format_passphrase
from tests.simulation.steps import WRITE, Step

POOL = "web"
RUN_ID = "run"


class Lock:
    """Takes the place of the lock directory and its renewers. It stores the records on the claimed hosts."""

    def __init__(self, cluster: Cluster, memory: _memory.Memory) -> None:
        self.claimed: list[Host] = []
        self._cluster = cluster
        self._memory = memory

    def read_claim(self) -> SimpleNamespace:
        return SimpleNamespace(run=RUN_ID)

    def offer(self, document: str, *, replaces_foreign: bool) -> None:
        for host in self.claimed:
            if host.name in self._memory.unverified and not replaces_foreign:
                continue
            if host.is_installed and host.records != document:
                host.records = document
                self._cluster.count_change(WRITE)

    def find_held_hosts(self) -> list[str]:
        """Return no host, because none has to be waited for."""
        return []

    def is_offer_safe(self) -> bool:
        return True

    def has_seen_offer(self, _host: str) -> bool:
        return True


class Run:
    """What the tasks of a run share. C(hosts) are those of the inventory that are within the limit."""

    def __init__(self, cluster: Cluster, step: Step) -> None:
        self.cluster = cluster
        self.step = step
        self.checkout = cluster.checkouts[step.subject]
        self.inventory = self.checkout.inventory.without(step.names("remove_hosts"))
        self.wants_older_keys = bool(step.value("restore_older_keys"))
        self.passphrase = self.inventory.passphrase
        self.former_passphrases = []
        if step.verb == "rotate_passphrases":
            self.former_passphrases = [format_passphrase(number) for number in range(1, int(self.passphrase))]
        self.memory = _memory.Memory()
        self.lock = Lock(cluster, self.memory)
        self.report = ""
        self.holder = {"user": step.subject, "machine": self.checkout.machine, "playbook": step.verb, "since": "now"}
        self.settings = {
            "cluster_remote": cluster.setup.remote,
            "pki_archive_directory": self.checkout.snapshot_directory,
            "pki_archive_passphrase": self.passphrase,
            "pki_copy_on_masters": cluster.setup.team,
        }

        names = [*self.inventory.masters, *self.inventory.workers]
        limit = step.names("--limit") or names
        self.hosts = [cluster.hosts[name] for name in names if name in limit]
        self.masters = [host for host in self.hosts if host.is_master]
        self.plan = SimpleNamespace(
            cluster=SimpleNamespace(witnesses=names),
            survey=SimpleNamespace(hosts=limit),
            # Only then does a run record what it applies.
            decided=("programs",) if cluster.setup.team else (),
        )
        self.topology = self._build_topology(names)
        self.variables = {
            "cluster_topology": self.topology,
            "ansible_play_hosts": [host.name for host in self.hosts],
            "hostvars": {name: {} for name in names},
        }

    def open_pki(self) -> _authority.AuthorityStore:
        return _authority.AuthorityStore(self.checkout.pki_directory)

    def call(self, step, **arguments) -> dict:
        """Run a step, or the function of an action, as a task. Raise Refused if it fails."""
        task = tasks.create_task(self.variables)
        task.arguments = arguments
        try:
            is_step = step.__name__.endswith("_step")
            result = tasks.call_step(step, task, **arguments) if is_step else step.run(task)
        except getattr(step, "ERRORS", ()) as error:
            raise Refused(str(error)) from error
        if result.get("failed"):
            raise Refused(result["msg"])
        return result

    def begin(self, purpose: str) -> None:
        """Follow stages/begin.yml, and observe the hosts."""
        self._read_checkout()
        self._claim_hosts()
        if self.memory.is_outdated:
            self._read_checkout()
        self.ask_witnesses(purpose)
        if self.memory.begins_again:
            self.begin(purpose)
        self.observe()

    def begin_again(self) -> None:
        """The run has fetched pki."""
        self.checkout.reload_pki()
        self.memory = _memory.Memory(begins_again=True)
        self.lock = Lock(self.cluster, self.memory)

    def ask_witnesses(self, purpose: str, *, again: bool = False) -> None:
        all_nodes = self.step.verb in ("rotate_ca", "rotate_all")
        options = {"again": again, "older_keys": self.wants_older_keys, "all_nodes": all_nodes}
        options["applies_settings"] = self.cluster.setup.team and purpose == "change"
        for name in self.plan.cluster.witnesses:
            with mock.patch.object(_witness_action, "_fetch_report", self._build_report):
                if self.call(_witness_action, host=name, purpose=purpose, **options)["enough"]:
                    return

    def observe(self) -> None:
        for host in self.hosts:
            if not host.is_up:
                continue
            certificates = {ca: {"authority": ca, "pem": own.certificate} for ca, own in host.identities.items()}
            contents = {_authorization.PATH: host.api_server.authorization} if host.api_server else {}
            observation = {"run": RUN_ID, "certificates": certificates, "contents": contents}
            self.variables["hostvars"][host.name]["host_observation"] = observation

    def _build_topology(self, names: list[str]) -> dict:
        pool = {"names": f"{POOL}-*", "token_version": self.inventory.token_version}
        pools = {POOL: pool} if self.cluster.setup.pool else {}
        return {
            "run": RUN_ID,
            "name": "kubernetes",
            "directory": self.checkout.directory,
            "inventory_directory": self.checkout.directory,
            "hosts": {name: {"name": name, "address": name, "kinds": []} for name in names},
            "in_use": names,
            "nodes": names,
            "masters": list(self.inventory.masters),
            "etcd": list(self.inventory.masters),
            "etcd_replaced": {},
            "etcd_spares": [],
            "leaving": {},
            "expelled": {},
            "network": {"pods": [], "services": []},
            "pools": pools,
            "remote": {},
        }

    def _read_checkout(self) -> None:
        """Do what the step topology does with the backup storage, the bans and pki."""
        if self.cluster.setup.remote:
            self.topology["remote"] = self._fetch()
        bans = _expulsion.select_unexpired(_inventory_records.read_expulsions(self.checkout.directory), now=time.time())
        for problem in _expulsion.find_problems(self.topology["hosts"], bans):
            raise Refused(problem.what)
        self.topology["expelled"] = {ban.host: str(ban) for ban in bans}
        store = self.open_pki()
        self.memory.is_outdated = False
        self.memory.begins_again = False
        self.memory.setting_secrets = _applied.derive_secrets(store)
        self.memory.secrets = _memory.derive_secrets(store)
        self.memory.pki = _pki_summary.summarize(store)

    def _fetch(self) -> dict:
        owner = {"name": self.topology["name"], "masters": self.topology["masters"]}
        state = _state.State(
            directory=Path(self.checkout.directory),
            pki=Path(self.checkout.pki_directory),
            storage=self.cluster.storage,
            passphrase=self.passphrase,
            other_passphrases=self.former_passphrases,
            owner=owner,
            older_keys=self.wants_older_keys,
            take_over=bool(self.step.value("cluster_remote_take_over")),
        )
        remote = {"path": state.storage.path, "owner": owner, "snapshot": "", "problem": "", "has_newer_keys": False}
        try:
            fetched = _remote_state._validate_and_fetch(
                state, remote, directory=self.checkout.directory, member_settings={}
            )
            return fetched.remote
        except _client.StorageError as error:
            raise Refused(str(error)) from error

    def _claim_hosts(self) -> None:
        """Take in the records of the masters. A run on workers stops at the first master that has them."""
        task = tasks.create_task(self.variables)
        for name in self.inventory.masters:
            host = self.cluster.hosts[name]
            if not host.is_up:
                self.memory.silent[name] = "it is unreachable"
                continue
            self.lock.claimed.append(host)
            arguments = _cluster_lock_step.Arguments(state="claimed", host=name, update=True)
            _cluster_lock_step._update_records(task, _claim.Answer(records=host.records), arguments)
            if not self.masters and name in self.memory.with_records:
                return

    def _build_report(self, _task, _topology, arguments: dict) -> _host_report.HostReport:
        """Answer for the module witness on a host."""
        host = self.cluster.hosts[arguments["host"]]
        if not host.is_up:
            return _host_report.HostReport(host.name, error="it is unreachable")
        components = ["kubelet"] if host.is_installed else []
        if not host.is_master:
            return _host_report.HostReport(host.name, components=components)

        pools = _pool_secrets.parse_record({"contents": {_pool_secrets.RECORD: host.pool_record}})
        trusted = {ca: _host_report.list_pem_ids(own.bundle) for ca, own in host.identities.items()}
        trusted["pools"] = pools.get("trusted", [])
        unlisted = [master for master in self.cluster.masters if master.name not in self.inventory.masters]
        peers = [
            _host_report.Peer(master.name, master.name, master.is_up and master.is_installed) for master in unlisted
        ]
        peer_list = _host_report.PeerList(self.cluster.has_quorum, peers)
        fields = {"certificates": {ca: own.certificate for ca, own in host.identities.items()}}
        if host.is_installed:
            components.append("etcd")
            fields["members"] = peer_list
        if host.api_server:
            components.append("kube-apiserver")
            trusted["service_account"] = _host_report.list_pem_ids(host.api_server.public_keys)
            trusted["encryption"] = host.api_server.encryption_keys
            fields["signing_key"] = hashlib.sha256(host.api_server.signing_key.encode()).hexdigest()
            fields["authorization"] = host.api_server.authorization
            fields["masters"] = peer_list
            if arguments["all_nodes"]:
                fields["nodes"] = sorted(self.cluster.nodes) if self.cluster.has_quorum else None
        return _host_report.HostReport(host.name, components=components, trusted=trusted, pools=pools, **fields)
