"""Takes steps on a modelled cluster, under the eyes of the oracle."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import shutil
import tempfile
import traceback
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._base import Refused
from tests.simulation.invariants import Violation
from tests.simulation.machine import advice, invariants, model, playbooks, repository
from tests.simulation.machine.run import Run
from tests.simulation.machine.seams import Seams
from tests.simulation.steps import FIRST, HOST_VERBS, STORAGE, TEAM_VERBS, Sequence, Setup, Step

STEP_SECONDS = 10
RAM_DISK = "/dev/shm"
CRASH = 0
"""An unexpected exception counts as a violation of the invariant with this number."""


class ImpossibleStep(Exception):
    """The machine does not know a step, or a checkout or host that it names."""


@dataclasses.dataclass(frozen=True)
class LogEntry:
    """A step that was taken. A run also has an C(ending), and a C(message) if it has failed."""

    step: Step
    ending: str = ""
    message: str = ""


class Machine:
    """A cluster and its history. Get one from L(start)."""

    def __init__(self, cluster: model.Cluster, seams: Seams) -> None:
        self.cluster = cluster
        self.log: list[LogEntry] = []
        self._seams = seams
        self._oracle = invariants.Oracle(cluster)
        self.violations = self._oracle.violations
        self._rotator = FIRST
        cluster.on_change = self._oracle.check_moment

    @property
    def sequence(self) -> Sequence:
        """The steps after the build."""
        return Sequence(self.cluster.setup, tuple(entry.step for entry in self.log[1:]))

    def perform(self, step: Step) -> None:
        if step.verb in TEAM_VERBS and not self.cluster.setup.team:
            raise ImpossibleStep(step)
        self.log.append(self._follow_advice(step) if step.verb == "follow" else self._take(step))

    def _follow_advice(self, step: Step) -> LogEntry:
        entry = self.log[-1]
        if entry.step.subject != step.subject or not entry.step.is_run:
            raise ImpossibleStep(step)
        run = Step(step.subject, entry.step.verb, entry.step.command[1:])
        messages = set()
        while entry.ending == invariants.REFUSED and not self.violations:
            way = advice.find_steps(entry.message, run=run, rotator=self._rotator)
            if not way or entry.message in messages:
                self.violations.append(Violation(14, f"this advice does not lead to the end: {entry.message}"))
                break
            messages.add(entry.message)
            run = way[-1]
            *_entries, entry = map(self._take, way)
        return LogEntry(step, entry.ending, entry.message)

    def _take(self, step: Step) -> LogEntry:
        self.cluster.time += STEP_SECONDS
        if step.verb in playbooks.PLAYBOOKS:
            return self._run(step)
        try:
            if step.subject == STORAGE:
                self._change_storage(step)
            elif step.verb in HOST_VERBS:
                self._change_hosts(step)
            elif step.verb in ("copy", "copy_pki", "clone"):
                self._copy_checkout(step)
            elif step.verb in ("pull", "push"):
                getattr(repository, step.verb)(self.cluster.checkouts[step.subject])
            else:
                self._edit_checkout(step)
        except repository.PullFailed as error:
            self.violations.append(Violation(12, f"git pull has failed: {error}"))
        except (LookupError, ValueError):
            raise ImpossibleStep(step) from None
        self._oracle.note_event(step)
        return LogEntry(step)

    def _run(self, step: Step) -> LogEntry:
        checkout = self.cluster.checkouts.get(step.subject)
        if not checkout or not _is_modelled(step, checkout.inventory):
            raise ImpossibleStep(step)
        run = Run(self.cluster, step)
        self._seams.begin(run)
        self.cluster.kill_after = step.kill_after
        self._oracle.begin_run(step)
        try:
            playbooks.PLAYBOOKS[step.verb](run)
            entry = LogEntry(step, invariants.FINISHED)
        except model.Killed:
            entry = LogEntry(step, invariants.KILLED)
        except playbooks.Unhealthy as error:
            entry = LogEntry(step, invariants.UNHEALTHY, str(error))
        except Refused as error:
            entry = LogEntry(step, invariants.REFUSED, str(error).replace(f"{self.cluster.directory}/", ""))
        except Exception:
            self.violations.append(Violation(CRASH, traceback.format_exc()))
            return LogEntry(step, "crashed")
        if step.verb.startswith("rotate") and entry.ending != invariants.REFUSED:
            self._rotator = step.subject
        self._oracle.end_run(entry.ending, entry.message)
        if step.verb == "status":
            self._oracle.check_status(run.report or entry.message)
        return entry

    def _change_storage(self, step: Step) -> None:
        storage = self.cluster.storage
        if step.verb == "empty":
            storage.files.clear()
            storage.last_sent_archive = b""
        elif step.verb == "copy_archive":
            archives = sorted(name for name in storage.files if name.endswith(".vault"))
            number = 1 + sum(name.startswith("state/") for name in storage.files)
            storage.files[f"state/{number:06}-20260101T000000Z-0.vault"] = storage.files[archives[0]]
        elif step.verb == "plant_snapshots":
            # The model knows no snapshot of this name, so a restore that takes one of them fails the search.
            planted = "snapshots/20990101T000000Z.db"
            for name in sorted(name for name in storage.files if name.endswith(".bin"))[:1]:
                storage.files[planted] = storage.files[name].partition(b"\n")[2]
                storage.files[planted + name.partition(".db")[2]] = storage.files[name]
        else:
            storage.is_up = {"start": True, "stop": False}[step.verb]

    def _change_hosts(self, step: Step) -> None:
        for name in step.subject.split(","):
            host = self.cluster.hosts[name]
            if step.verb == "empty":
                self.cluster.hosts[name] = model.Host(name)
            else:
                host.is_up = {"start": True, "stop": False}[step.verb]

    def _copy_checkout(self, step: Step) -> None:
        if step.words[0] == step.subject:
            raise ImpossibleStep(step)
        source = self.cluster.checkouts[step.words[0]]
        if step.verb == "copy_pki":
            target = self.cluster.checkouts[step.subject]
            shutil.rmtree(target.pki_directory, ignore_errors=True)
            if source.pki:
                _link_tree(source.pki_directory, target.pki_directory)
        else:
            target = self.cluster.create_checkout(step.subject, source.inventory)
            if self.cluster.setup.team:
                repository.clone(target)
                return
            if step.verb == "clone":
                return
            _link_tree(source.directory, target.directory)
        target.pki = dict(source.pki)

    def _edit_checkout(self, step: Step) -> None:
        checkout = self.cluster.checkouts[step.subject]
        inventory = checkout.inventory
        argument = "" if step.verb == "lose_pki" else step.words[0]
        if step.verb == "lose_pki":
            shutil.rmtree(checkout.pki_directory, ignore_errors=True)
            checkout.pki = {}
        elif step.verb == "delete":
            Path(checkout.pki_directory, argument).unlink(missing_ok=True)
            checkout.pki.pop(argument, None)
        elif step.verb == "drop":
            checkout.inventory = inventory.without(set(argument.split(",")))
        elif step.verb == "add" and argument.startswith("w"):
            self.cluster.hosts.setdefault(argument, model.Host(argument))
            checkout.inventory = dataclasses.replace(inventory, workers=tuple(sorted({*inventory.workers, argument})))
        elif step.verb == "set" and step.value("passphrase"):
            passphrase = model.format_passphrase(int(step.value("passphrase")))
            checkout.inventory = dataclasses.replace(inventory, passphrase=passphrase)
        elif step.verb == "set" and step.value("password"):
            checkout.inventory = dataclasses.replace(inventory, password=int(step.value("password")))
        elif step.verb == "set":
            checkout.inventory = dataclasses.replace(inventory, token_version=int(step.value("token_version")))
        else:
            raise ImpossibleStep(step)
        if self.cluster.setup.team:
            repository.write_inventory(checkout)


@contextlib.contextmanager
def start(setup: Setup) -> Iterator[Machine]:
    """Yield a machine whose cluster is built. Until the block ends, the collection is connected to this cluster."""
    parent = RAM_DISK if os.access(RAM_DISK, os.W_OK) else None
    with (
        tempfile.TemporaryDirectory(prefix="quorate-", dir=parent) as directory,
        pytest.MonkeyPatch.context() as monkeypatch,
    ):
        cluster = model.Cluster(setup, directory)
        if setup.team:
            repository.create(cluster.checkouts[FIRST])
        seams = Seams(cluster)
        seams.install(monkeypatch)
        machine = Machine(cluster, seams)
        machine.perform(Step(FIRST, "site"))
        if machine.log[0].ending != invariants.FINISHED:
            causes = [machine.log[0].message, *map(str, machine.violations)]
            raise RuntimeError("The cluster could not be built. " + "\n".join(causes))
        yield machine


def _is_modelled(step: Step, inventory: model.Inventory) -> bool:
    if "--check" in step.words or not inventory.masters:
        return False
    if step.verb == "remove":
        return step.value("remove_hosts") in inventory.workers and bool(step.value("remove_compromised"))
    if step.verb == "restore":
        return step.value("restore_snapshot") in ("first", "last", "latest")
    return True


def _link_tree(source: str, target: str) -> None:
    """Copy a directory by hard links."""
    with contextlib.suppress(FileExistsError):
        os.mkdir(target, 0o700)
    for entry in os.scandir(source):
        if entry.is_dir():
            _link_tree(entry.path, f"{target}/{entry.name}")
        else:
            os.link(entry.path, f"{target}/{entry.name}")
