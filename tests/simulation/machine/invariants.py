"""What has to hold in the machine. The numbers are those of the related invariants of the playbooks, up to 8.

After each change of a host or of etcd:

1. No host trusts a CA, key, token or host again that a finished run has dropped.
2. Each API server can decrypt the Secret, and accepts the keys and certificates of the other masters.
   Only a restore may install other CAs at once, because its next step stops all API servers.
3. No load balancer loses a ready API server.
5. The backup storage has a key before a master uses it.

After each run:

4. Each snapshot that was recorded as a backup has its key in an archive of the same place.
   The newest archive of the backup storage decrypts all snapshots there.
5. A key in use has disappeared neither from the checkout, nor from the archive that was sent last.
7. No check refuses the current checkout, a copy or clone of it, or the repetition of its killed run.
9. After rotate_passphrases, no archive of the checkout or the backup storage has an earlier passphrase.
   Nor does any archive ever have one together with a key that this checkout creates afterwards.
10. After a rotate_all that was not interrupted, no master trusts a CA, key or token from before, and snapshots have new keys.

With a team:

11. No run but a restore brings back an earlier password.
12. git pull never fails on a file that a run has written. engine.py checks this.
13. After a run that has changed all hosts, no master accepts a person who was revoked.
14. The first advice of each refusal is harmless, and leads to a run that succeeds. engine.py checks this.
15. Checkouts with the same inventory get the same status from a cluster that runs.

This file reads only the model, and calls no code of the collection.
"""

from __future__ import annotations

import functools
import glob
import json
import os
import re
import time
from collections.abc import Iterable, Mapping
from pathlib import Path

from tests import stored_snapshots
from tests.simulation import keys
from tests.simulation.invariants import Violation
from tests.simulation.machine import model
from tests.simulation.steps import STORAGE, Step

SNAPSHOT_KEYS = "encryption/snapshots.txt"
FINISHED = "finished"
KILLED = "killed"
REFUSED = "refused"
UNHEALTHY = "unhealthy"
KEEPING_HOSTS = ("backup", "kubeconfig", "rotate_passphrases", "status")


class Oracle:
    """Follows one sequence, and collects its C(violations)."""

    def __init__(self, cluster: model.Cluster) -> None:
        self.violations: list[Violation] = []
        self._cluster = cluster
        self._ever_trusted: set[str] = set()
        self._dropped: dict[str, Step] = {}
        self._is_going_back = False
        # The checkouts that are known to be current, and the last run of one of them.
        self._current_checkouts: set[str] = set()
        self._current_run: Step | None = None
        self._was_killed = False
        # The passphrase to which a checkout has changed, and the one at the creation of each key.
        self._changed_passphrases: dict[str, str] = {}
        self._passphrases_of_keys: dict[str, str] = {}
        self._retired: set[bytes] = set()
        # For each revoked person, the time and the CAs that had signed their files.
        self._revoked: dict[str, tuple[str, set[str]]] = {}
        self._statuses: dict[model.Inventory, tuple[str, str]] = {}

    def note_event(self, step: Step) -> None:
        """Take note of a step that is no run."""
        self._statuses.clear()
        if step.subject == STORAGE and step.verb == "empty":
            self._current_checkouts.clear()
        if step.subject == STORAGE:
            return
        if step.subject not in self._cluster.checkouts:
            self._current_checkouts.clear()
            return
        self._changed_passphrases.pop(step.subject, None)
        if step.value("passphrase") and step.subject in self._current_checkouts and not self._was_killed:
            # Only this run has to work now, as if it had been killed before its first change.
            self._current_checkouts = {step.subject}
            self._current_run = Step(step.subject, "rotate_passphrases")
            self._was_killed = True
            return
        self._current_checkouts.discard(step.subject)
        can_fetch = self._cluster.setup.remote and not self._was_killed
        is_complete_copy = step.verb == "copy" or (step.verb == "clone" and can_fetch)
        if is_complete_copy and step.words[0] in self._current_checkouts:
            self._current_checkouts.add(step.subject)

    def begin_run(self, step: Step) -> None:
        cluster = self._cluster
        self._step = step
        self._password_before = cluster.password
        if step.verb != "status":
            self._statuses.clear()
        self._checkout = cluster.checkouts[step.subject]
        self._has_changed_hosts = False
        self._awaits_outage = step.verb == "restore"
        self._had_ready_master = bool(cluster.ready_masters)
        self._trusted_before = {name: self._list_trusted(host) for name, host in cluster.hosts.items()}
        self._used_before = self._list_used_keys()
        self._was_rotating = "rotation.json" in self._checkout.pki or any(map(_is_rotating, cluster.masters))
        self._pki_before = dict(self._checkout.pki)
        self._archive_before = cluster.storage.last_sent_archive

    def check_moment(self) -> None:
        if not self._has_changed_hosts and self._step.verb == "restore":
            self._allow_going_back()
        self._has_changed_hosts = True
        if not self._cluster.ready_masters:
            self._awaits_outage = False
        self._check_dropped()
        self._check_load_balancers()
        if not self._is_going_back:
            self._check_masters_agree()
            self._check_keys_were_sent()

    def end_run(self, ending: str, message: str) -> None:
        step = self._step
        self._check_backups()
        self._check_keys_were_kept()
        self._check_passphrases_of_keys()
        self._check_team(ending)
        self._retired |= _list_retired(self._checkout)
        if ending == FINISHED and step.verb == "rotate_passphrases":
            self._check_passphrase_was_changed()
        if ending == FINISHED and step.verb == "rotate_all":
            self._check_all_was_replaced()
        is_current = self._must_not_be_refused()
        if ending == REFUSED and is_current:
            self._report(7, f"the run was refused after '{self._current_run}': {message}")

        has_converged = ending == FINISHED and step.verb not in KEEPING_HOSTS and not step.value("--limit")
        if has_converged:
            trusted = set().union(*map(self._list_trusted, self._cluster.masters))
            if self._is_going_back:
                # The newer keys that a restore has left behind may return.
                self._ever_trusted = set(trusted)
                self._is_going_back = False
            for item in self._ever_trusted - trusted:
                self._dropped.setdefault(item, step)
        if has_converged or (is_current and ending in (FINISHED, KILLED)):
            self._current_checkouts = {step.subject}
            self._current_run = step
            self._was_killed = ending == KILLED
        elif ending != REFUSED or self._has_changed_hosts or self._checkout.pki != self._pki_before:
            self._current_checkouts.clear()

    def check_status(self, report: str) -> None:
        name, earlier = self._statuses.setdefault(self._checkout.inventory, (self._step.subject, report))
        if name != self._step.subject and report != earlier and self._cluster.ready_masters:
            self._report(15, f"{name} has got '{earlier}', and {self._step.subject} '{report}'")

    def _check_team(self, ending: str) -> None:
        step = self._step
        cluster = self._cluster
        if cluster.password < self._password_before and step.verb != "restore":
            self._report(11, f"the password {cluster.password} is back")
        if ending != FINISHED:
            return
        if step.verb == "kubeconfig":
            now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(cluster.time))
            issuers = {_name_issuer(master.identities["kubernetes"]) for master in cluster.ready_masters}
            self._revoked[step.value("pki_user")] = (now, issuers)
        if step.verb in KEEPING_HOSTS or step.value("--limit"):
            return
        for master in cluster.ready_masters:
            for user, (revoked_at, issuers) in self._revoked.items():
                times = re.findall(rf"user/(?:{user}|\*) revoked at (\S+),", master.api_server.authorization)
                if issuers & self._list_trusted(master) and max(times, default="") < revoked_at:
                    self._report(13, f"{master.name} accepts {user} again")

    def _report(self, invariant: int, text: str) -> None:
        if all(violation.invariant != invariant for violation in self.violations):
            self.violations.append(Violation(invariant, text))

    def _allow_going_back(self) -> None:
        """A restore may go back if it is told to, or if neither a master nor the backup storage can object."""
        has_storage = self._cluster.setup.remote and self._cluster.storage.is_up
        if self._step.value("restore_older_keys") or not (self._had_ready_master or has_storage):
            self._is_going_back = True
            self._dropped.clear()
            self._ever_trusted.clear()

    def _must_not_be_refused(self) -> bool:
        step = self._step
        last = self._current_run
        if step.subject not in self._current_checkouts or not self._cluster.storage.is_up:
            return False
        if self._was_killed:
            return step.command == last.command
        has_retired_passphrase = int(self._checkout.inventory.passphrase) <= len(_list_retired(self._checkout))
        if has_retired_passphrase and step.verb != "site":
            return False
        if step.verb == "rotate_passphrases" and not self._retired:
            return False
        if step.verb == "rotate_all" and (self._was_rotating or step.command[1:] != ("rotate_token_seconds=0",)):
            return False
        if step.verb.startswith("rotate") and not self._retired <= _list_retired(self._checkout):
            return False
        # The others have further needs, such as the key of a CA, a snapshot, or all workers in the inventory.
        if step.verb == "site":
            return True
        if not all(f"{ca}/ca.key" in self._checkout.pki for ca in self._cluster.masters[0].identities):
            return False
        if step.verb == "restore":
            return last.verb == "backup" and step.value("restore_snapshot") != "first"
        inventory = self._checkout.inventory
        return self._cluster.nodes <= {*inventory.masters, *inventory.workers}

    def _list_trusted(self, host: model.Host) -> set[str]:
        trusted = set()
        for identity in host.identities.values():
            trusted.update(keys.name_pem_keys(identity.bundle, "CERTIFICATE"))
        server = host.api_server
        if not server:
            return trusted
        trusted.update(keys.name_pem_keys(server.public_keys, "PUBLIC KEY"))
        trusted.update(server.encryption_keys)
        if self._cluster.etcd.token:
            trusted.add(f"the token {self._cluster.etcd.token}")
        for name, other in self._cluster.hosts.items():
            if other.is_master or name == "w1" or not other.identities or f"# {name} " in server.authorization:
                continue
            issuer = _name_issuer(other.identities["kubernetes"])
            if issuer in trusted:
                trusted.add(f"the host {name} with a certificate of {issuer}")
        return trusted

    def _list_used_keys(self) -> set[str]:
        """Return the keys that sign or encrypt on masters."""
        used = set()
        for master in self._cluster.masters:
            if master.api_server:
                used.update(map(_name_issuer, master.identities.values()))
                used.update(keys.name_pem_keys(master.api_server.signing_key, "PRIVATE KEY"))
                used.add(master.api_server.encryption_keys[0])
        return used

    def _check_dropped(self) -> None:
        for name, host in self._cluster.hosts.items():
            trusted = self._list_trusted(host)
            self._ever_trusted |= trusted
            for item in (trusted - self._trusted_before[name]) & self._dropped.keys():
                self._report(1, f"{name} trusts {item} again, which '{self._dropped[item]}' had dropped")

    def _check_masters_agree(self) -> None:
        needed = self._list_used_keys()
        if self._awaits_outage:
            for master in self._cluster.masters:
                needed.difference_update(map(_name_issuer, master.identities.values()))
        if self._cluster.etcd.secret:
            needed.add(self._cluster.etcd.key_name)
        for master in self._cluster.ready_masters:
            for key in needed - self._list_trusted(master):
                self._report(2, f"{master.name} does not accept {key}, which is in use")

    def _check_load_balancers(self) -> None:
        ready = {master.name for master in self._cluster.ready_masters}
        for host in self._cluster.hosts.values():
            if host.balanced and not ready.issubset(host.balanced):
                self._report(3, f"the load balancer of {host.name} has only {', '.join(host.balanced)}")

    def _check_keys_were_sent(self) -> None:
        new_keys = self._list_used_keys() - self._used_before
        if new_keys and self._cluster.setup.remote:
            for key in new_keys - _list_archived_keys(self._list_stored_archives()):
                self._report(5, f"a master uses {key}, which the backup storage lacks")

    def _check_keys_were_kept(self) -> None:
        used = self._list_used_keys()
        if self._checkout.pki != self._pki_before:
            lost = used & (_list_secret_keys(self._pki_before) - _list_secret_keys(self._checkout.pki))
            copies = glob.glob(f"{self._checkout.directory}/.pki-replaced/*.vault") if lost else []
            for key in lost - _list_archived_keys(Path(path).read_bytes() for path in copies):
                self._report(5, f"{key} is in use, and is gone from the checkout")
        archive = self._cluster.storage.last_sent_archive
        if self._archive_before and archive != self._archive_before:
            for key in used & (_list_keys_of_archive(self._archive_before) - _list_keys_of_archive(archive)):
                self._report(5, f"{key} is in use, and is gone from the newest archive of the backup storage")

    def _check_backups(self) -> None:
        cluster = self._cluster
        if cluster.setup.remote:
            paths = [name.partition(".db")[0] + ".db" for name in cluster.storage.files]
            self._check_snapshot_keys()
            archives = self._list_stored_archives()
        else:
            paths = self._checkout.list_backups(".db")
            archives = [Path(path).read_bytes() for path in self._checkout.list_backups(".vault")]
        available = _list_archived_keys(archives)
        for name in cluster.good_backups.intersection(map(os.path.basename, paths)):
            key = cluster.snapshots[name].key_name
            if key not in available:
                self._report(4, f"no archive has {key}, which the good snapshot {name} needs")

    def _check_snapshot_keys(self) -> None:
        storage = self._cluster.storage
        for name, content in storage.files.items():
            if name.endswith(".bin") and content.partition(b" ")[0] not in storage.last_sent_archive:
                self._report(4, f"the newest archive lacks the key that encrypts {name}")

    def _check_passphrase_was_changed(self) -> None:
        passphrase = self._checkout.inventory.passphrase
        self._changed_passphrases[self._step.subject] = passphrase
        if any(model.read_passphrase(archive) != passphrase for archive in self._list_all_archives()):
            self._report(9, "an archive still has an earlier passphrase")
        if any(name.endswith(".part") for name in self._cluster.storage.files):
            self._report(9, "an archive has not got its name back")

    def _check_passphrases_of_keys(self) -> None:
        for key in _list_secret_keys(self._checkout.pki):
            self._passphrases_of_keys.setdefault(key, self._changed_passphrases.get(self._step.subject, ""))
        for archive in self._list_all_archives():
            passphrase = model.read_passphrase(archive)
            for key in _list_keys_of_archive(archive):
                if passphrase < self._passphrases_of_keys.get(key, ""):
                    self._report(9, f"{key} is in an archive with a passphrase that was replaced before it existed")

    def _check_all_was_replaced(self) -> None:
        if self._was_rotating or self._step.value("rotate_until"):
            return
        for master in self._cluster.masters:
            for item in self._list_trusted(master) & self._trusted_before[master.name]:
                self._report(10, f"{master.name} still trusts {item}")
        former_keys = self._pki_before.get(SNAPSHOT_KEYS)
        if former_keys and former_keys == self._checkout.pki[SNAPSHOT_KEYS]:
            self._report(10, "the keys of the snapshots are the same")

    def _list_all_archives(self) -> list[bytes]:
        """Return those of the backup storage, and of the checkout of this run."""
        local = [path.read_bytes() for path in Path(self._checkout.directory).glob("*/*.vault")]
        return local + self._list_stored_archives()

    def _list_stored_archives(self) -> list[bytes]:
        return [content for name, content in self._cluster.storage.files.items() if name.startswith("state/")]


def _list_retired(checkout: model.Checkout) -> set[bytes]:
    return set(checkout.pki.get("retired-passphrases.txt", b"").split())


def _is_rotating(master: model.Host) -> bool:
    """Return whether a master accepts an old and a new one of any CA or key."""
    counts = [identity.bundle.count("BEGIN") for identity in master.identities.values()]
    if master.api_server:
        counts += [master.api_server.public_keys.count("BEGIN"), len(master.api_server.encryption_keys)]
    return max(counts, default=0) > 1


def _name_issuer(identity: model.Identity) -> str:
    return keys.name_pem_keys(identity.issuer, "CERTIFICATE")[0]


def _list_secret_keys(files: Mapping[str, bytes]) -> set[str]:
    names = set()
    for path, content in files.items():
        if path.endswith(".key"):
            names.update(keys.name_pem_keys(content.decode(), "PRIVATE KEY"))
        elif path.endswith(SNAPSHOT_KEYS):
            names.update(stored_snapshots.find_keys(content))
        elif "encryption/" in path:
            names.update(entry["name"] for entry in json.loads(content))
    return names


@functools.lru_cache
def _list_keys_of_archive(archive: bytes) -> frozenset[str]:
    return frozenset(_list_secret_keys(model.open_archive(archive)))


def _list_archived_keys(archives: Iterable[bytes]) -> set[str]:
    return set().union(*map(_list_keys_of_archive, archives))
