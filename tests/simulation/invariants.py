"""What has to hold after each step. The oracle judges by what hosts, checkouts and the remote have, and by the steps so far.

1. A host never trusts a CA, key, token or host again that a finished run has dropped, not even until a rollback.
   Only a restore that is told so goes back.
2. All masters have the same keys, unless a rotation is unfinished.
3. At most one voter and one API server are down by our doing.
4. Whatever status calls a good backup restores, with nothing but the inventory, the passphrase and the remote.
5. The keys that the cluster uses exist in at least as many places as before the run.
6. Exit code 0 means that the next preview is empty for the hosts of the run. A refused run has changed nothing.
7. After any interruption the same command, from any current checkout, finishes.
8. No host gets a newer default version until upgrade has asked for it, and no run takes it back.

The methods of the oracle describe the later ones.
"""

from __future__ import annotations

import dataclasses
import itertools
import json
import re
from collections.abc import Iterator

from tests.cluster.window import WINDOW_ENDED
from tests.simulation import keys, view
from tests.simulation.steps import HOST_VERBS, Setup, Step
from tests.simulation.view import Outcome, View

CONVERGING = ("site", "upgrade", "restore", "rotate_ca", "rotate_keys", "rotate_all", "remove")
"""After these playbooks, the hosts of the run are as the inventory says."""
CHANGING_KEYS = ("restore", "rotate_ca", "rotate_keys", "rotate_all")
PRUNING = ("site", "upgrade")
"""The others warn of add-ons that differ from the inventory, and leave them to these."""
IGNORING_MAINTENANCE = ("restore", "reset")
REMOTE = "the remote"
UPGRADE_IS_UNFINISHED = "is unfinished, so the hosts that stay were left as they are"
NO_SPACE = "No space left on device"


@dataclasses.dataclass(frozen=True)
class Violation:
    invariant: int
    text: str

    def __str__(self) -> str:
        return f"invariant {self.invariant}: {self.text}"


@dataclasses.dataclass(frozen=True)
class Checkout:
    """What makes a checkout current."""

    inventory: dict
    pki: view.Files


@dataclasses.dataclass(frozen=True)
class Run:
    step: Step
    outcome: Outcome
    before: View
    after: View

    @property
    def is_preview(self) -> bool:
        return "--check" in self.step.words

    @property
    def is_limited(self) -> bool:
        return bool(self.step.value("--limit"))

    @property
    def has_converged(self) -> bool:
        leaves_upgrade = self.step.verb == "remove" and UPGRADE_IS_UNFINISHED in self.outcome.output
        return self.outcome.code == 0 and self.step.verb in CONVERGING and not self.is_preview and not leaves_upgrade

    @property
    def has_window_ended(self) -> bool:
        return self.outcome.code == WINDOW_ENDED and "The window has ended. Left" in self.outcome.output

    @property
    def was_interrupted(self) -> bool:
        return self.outcome.was_killed or (self.outcome.code != 0 and NO_SPACE in self.outcome.output)

    @property
    def leaving(self) -> set[str]:
        return self.step.names("remove_hosts", "remove_members", "cluster_lost_hosts")

    @property
    def hosts_are_up(self) -> bool:
        return self.before.listed(self.step.subject, "masters", "workers") - self.leaving <= self.before.up.keys()

    @property
    def changed_hosts(self) -> list[str]:
        return [
            name
            for name, host in self.after.up.items()
            if name in self.before.up and host.state != self.before.up[name].state
        ]

    @property
    def changed_pki(self) -> bool:
        """To fetch the newest keys of the remote is no change."""
        now = self.after.pki(self.step.subject)
        return now != self.before.pki(self.step.subject) and now not in [
            view.below(one, "pki/") for one in keys.archives(self.before.remote)[-1:]
        ]

    @property
    def checkout(self) -> Checkout:
        return Checkout(self.after.inventory(self.step.subject), self.after.pki(self.step.subject))

    @property
    def failure(self) -> str:
        errors = re.findall(r"(?m)^(?:\[ERROR\]|fatal|ERROR!).*", self.outcome.output)
        return f"exit code {self.outcome.code}" + (f" ({errors[0][:400]})" if errors else "")


class Oracle:
    """Follows one sequence."""

    def __init__(self, setup: Setup) -> None:
        self._setup = setup
        self._masters: set[str] = set()
        self._taken_away: set[str] = set()
        self._dropped: dict[str, Step] = {}
        self._unfinished: set[str] = set()
        self._backups: set[tuple[str, str]] = set()
        self._current: Checkout | None = None
        self._interrupted: Run | None = None
        self._has_asked = False
        self._trial_request = ""
        self._rebooted: set[str] = set()
        self._out: set[str] = set()
        self._known_objects: dict[str, set[str]] = {}

    def judge(self, step: Step, outcome: Outcome, before: View, after: View) -> list[Violation]:
        if not step.is_run:
            if step.verb in HOST_VERBS and step.verb != "free_disk":
                self._interrupted = None
            if step.verb in ("copy", "clone"):
                self._backups = {(store, name) for store, name in self._backups if store != step.subject}
            return []
        run = Run(step, outcome, before, after)
        self._follow_masters_and_keys(run)
        checks = (
            self._trust,
            self._same_keys,
            self._availability,
            self._restorable,
            self._places,
            self._exit_code,
            self._resumes,
            self._versions,
            self._addons,
            self._trial,
            self._window,
            self._maintenance,
            self._running_versions,
            self._room,
            self._bans,
            self._waves,
        )
        found = [Violation(number, text) for number, check in enumerate(checks, start=1) for text in check(run)]
        self._remember(run)
        return found

    @staticmethod
    def preview_after(step: Step, outcome: Outcome, before: View, after: View) -> Step | None:
        """The preview that has to be empty now. A run without changes needs one too: it may have overlooked some."""
        if not step.is_run or not Run(step, outcome, before, after).has_converged:
            return None
        if step.verb not in PRUNING and "leaves them to site" in " ".join(outcome.output.split()):
            return None
        return Step(
            step.subject,
            "site",
            ("--check", *(word for word in step.words if word.startswith(("--limit=", "cluster_lost_hosts=")))),
        )

    @staticmethod
    def judge_preview(preview: Step, outcome: Outcome, before: View, after: View) -> list[Violation]:
        if outcome.code != 0:
            return [
                Violation(
                    6,
                    f"the exit code was 0, but '{preview}' then ends with {Run(preview, outcome, before, after).failure}",
                )
            ]
        changed = _changed(outcome)
        return (
            [Violation(6, f"the exit code was 0, but '{preview}' then has changes for {', '.join(changed)}")]
            if changed
            else []
        )

    # --- what the steps so far mean

    def _follow_masters_and_keys(self, run: Run) -> None:
        step = run.step
        self._masters |= run.after.ready
        if step.verb == "remove" and run.has_converged:
            self._masters -= step.names("remove_hosts")
        if step.verb == "restore" and run.changed_hosts:
            self._masters &= run.before.listed(step.subject, "masters")
            self._go_back(run)
        if step.verb in CHANGING_KEYS and (run.changed_hosts or run.changed_pki):
            self._unfinished.add(step.verb)
        if run.has_converged and not step.value("rotate_until"):
            self._unfinished.discard(step.verb)

    def _go_back(self, run: Run) -> None:
        """Without a master that answers, a restore knows only its checkout and the remote. The remote has no versions of tokens."""
        if run.step.value("restore_older_keys") or not (run.before.ready or self._setup.remote):
            self._dropped, self._taken_away = {}, set()
        elif not run.before.ready:
            self._dropped = {item: step for item, step in self._dropped.items() if not item.startswith(keys.TOKEN)}

    def _follow_maintenance(self, run: Run) -> None:
        """A run that takes out a host which is down ends with exit code 4. One that is killed has promised nothing."""
        step = run.step
        if run.is_preview or step.verb not in ("maintenance", "remove"):
            return
        if run.outcome.code == 0:
            self._out -= step.names("maintenance_bring_back", "remove_hosts")
        if run.outcome.code == 0 or (run.outcome.code == 4 and "is recorded as out" in run.outcome.output):
            self._out |= step.names("maintenance_take_out")

    def _remember(self, run: Run) -> None:
        self._follow_maintenance(run)
        before, after = (self._trusted_by_masters(one) for one in (run.before, run.after))
        self._taken_away |= before - after
        if run.has_converged and self._masters <= run.after.ready:
            self._dropped.update(dict.fromkeys(self._taken_away - after, run.step))
            self._taken_away = set()
        if run.has_converged and not run.is_limited:
            self._current = run.checkout
        elif (run.changed_hosts or run.changed_pki) and self._current and run.step.verb in CONVERGING:
            is_same = run.checkout.inventory == self._current.inventory and run.step.verb not in ("restore", "remove")
            self._current = run.checkout if is_same else None
        if run.was_interrupted and not run.is_preview:
            self._interrupted = run if self._can_finish(run) else None
        elif run.step.verb in CONVERGING and (run.changed_hosts or run.changed_pki or run.has_converged):
            self._interrupted = None

    def _trusted_by_masters(self, seen: View) -> set[str]:
        return {item for name in self._masters & seen.up.keys() for item in keys.trusted(seen.up[name], seen.hosts)}

    def _can_finish(self, run: Run) -> bool:
        """Whether nothing in the state of the cluster is a reason to stop a run that its first checks have let pass."""
        staying = self._masters & run.before.listed(run.step.subject, "masters") - run.leaving
        joining = {name for name in staying if name in run.before.up and not run.before.up[name].files}
        repairs = run.step.verb == "site" and not run.is_limited and 2 * len(joining) < len(staying)
        is_ready = staying - (joining if repairs else set()) - (run.after.ready - run.before.ready) <= run.before.ready
        return run.hosts_are_up and (
            run.step.verb == "restore" or (is_ready and bool(run.before.ready or not self._current))
        )

    def _has(self, run: Run, current: Checkout | None) -> bool:
        """Whether a run began with this checkout, or could fetch it, and met no fault."""
        name, pki = run.step.subject, run.before.pki(run.step.subject)
        is_current = (
            current
            and run.before.inventory(name) == current.inventory
            and (pki == current.pki or (self._setup.remote and not pki))
        )
        return bool(is_current) and run.hosts_are_up and not run.was_interrupted

    def _stores(self, seen: View) -> dict[str, view.Files]:
        """The places whose backups count."""
        return {REMOTE: keys.decrypt_snapshots(seen.remote)} if self._setup.remote else dict(seen.checkouts)

    # --- the invariants, in their order

    def _trust(self, run: Run) -> Iterator[str]:
        states = [(name, host, "after") for name, host in run.after.up.items()]
        states.extend((name, host, "during") for name, host in run.outcome.interim_hosts)
        reported = set()
        for name, host, when in states:
            former = keys.trusted(run.before.up[name], run.before.hosts) if name in run.before.up else {}
            for item, where in keys.trusted(host, run.after.hosts).items():
                if item in self._dropped and item not in former and (name, item) not in reported:
                    reported.add((name, item))
                    yield f"{name} trusts {item} again {when} the run ({where}), which '{self._dropped[item]}' had dropped"

    def _same_keys(self, run: Run) -> Iterator[str]:
        masters = {
            name: keys.in_files(host)
            for name, host in run.after.up.items()
            if name in self._masters and view.ENCRYPTION in host.files
        }
        for path in () if self._unfinished else view.PATHS:
            found = {name: files[path] for name, files in masters.items() if path in files}
            if len(set(found.values())) > 1:
                yield f"masters differ in {path}: " + "; ".join(
                    f"{name} has {', '.join(named)}" for name, named in found.items()
                )

    def _availability(self, run: Run) -> Iterator[str]:
        if run.step.verb == "restore":
            return
        staying = self._masters - run.leaving
        for outage in run.outcome.outages:
            down, taken = sorted(outage.down & staying), sorted(outage.taken & staying)
            if taken and len(down) > 1:
                yield f"the run took the {outage.kind} of {', '.join(taken)} down, so those of {', '.join(down)} were down together"
        # A host that was reset is no node any more.
        reset = run.step.names("--limit") if run.step.verb == "reset" else set()
        for name in run.after.up.keys() & run.before.up.keys() - run.leaving - reset:
            # For this node they stay down after the run, so the next restart takes one more.
            if lost := sorted(
                (_balanced(run.before.up[name]) - _balanced(run.after.up[name])) & staying & run.after.ready
            ):
                yield f"the load balancer of {name} has lost the ready API servers {', '.join(lost)}"
        yield from (f"the probe has failed: {problem}" for problem in run.outcome.failed_requests[:3])

    def _restorable(self, run: Run) -> Iterator[str]:
        step, stores = run.step, self._stores(run.after)
        own = REMOTE if self._setup.remote else step.subject
        if _recorded_backup(run.after) > _recorded_backup(run.before):
            yield from self._new_backup(run, own)
        for store, name in sorted(self._backups):
            if stores[store].get(name) == b"":
                yield f"the newest archive of {store} lacks the key that encrypts the good snapshot {name}"
            if name in stores[store] and (lacking := keys.lacking(stores[store][name], keys.archived(stores[store]))):
                yield f"no archive of {store} has the key {', '.join(lacking)}, which the good snapshot {name} needs"
        if _calls_backup_good(run) and not any(map(_newest_opens, stores.values())):
            yield f"{step.verb} calls the backup good, but no newest snapshot has its keys in an archive beside it"
        snapshot = step.value("restore_snapshot")
        good = [name for store, name in self._backups if store == own and name in stores[own]]
        is_good = (
            good and snapshot == ("latest" if self._setup.remote else "last") and _snapshots(stores[own])[-1] in good
        )
        if is_good and run.outcome.code != 0 and self._has(run, self._current):
            yield f"the restore of a good backup has ended with {run.failure}"

    def _new_backup(self, run: Run, store: str) -> Iterator[str]:
        files = self._stores(run.after)[store]
        if not (snapshots := _snapshots(files)):
            yield f"the cluster has recorded a backup, but {store} has no snapshot"
            return
        self._backups.add((store, snapshots[-1]))
        saved = {key for one in keys.archives(files)[-1:] for key in keys.secret(one)}
        for key, path in self._used(run.after).items():
            if key not in saved:
                yield f"the cluster has recorded a backup with keys, but the newest archive of {store} lacks {key} ({path})"

    def _used(self, seen: View) -> dict[str, str]:
        return keys.used(
            host for name, host in seen.up.items() if name in self._masters and view.ENCRYPTION in host.files
        )

    def _places(self, run: Run) -> Iterator[str]:
        before, after = _places(run.before), _places(run.after)
        for key, path in (self._used(run.after) or self._used(run.before)).items():
            had, has = ([place for place, found in places.items() if key in found] for places in (before, after))
            if len(has) < len(had):
                yield f"{key} ({path}) is gone from {', '.join(place for place in had if place not in has)}"

    def _exit_code(self, run: Run) -> Iterator[str]:
        outcome = run.outcome
        is_refused = (
            outcome.code != 0
            and not run.was_interrupted
            and not run.has_window_ended
            and ((self._can_finish(run) and not self._out & self._masters) or "Nothing was changed" in outcome.output)
        )
        changed = [*run.changed_hosts, *["pki"] * run.changed_pki, *[REMOTE] * (run.before.remote != run.after.remote)]
        if changed and is_refused:
            yield f"the run has changed {', '.join(changed)}, and has ended without any fault with {run.failure}"
        if changed and (run.is_preview or run.step.verb in ("status", "history", "diagnose")):
            yield f"a run that only reads has changed {', '.join(changed)}"
        can_ask = run.after.ready and run.after.pki(run.step.subject)
        if run.step.verb == "status" and outcome.code == 0 and not can_ask:
            yield "status has ended with 0, although it could not ask the API"
        masters = run.after.listed(run.step.subject, "masters") - self._out
        if run.has_converged and not run.is_limited and (waiting := sorted(masters - run.after.ready - run.leaving)):
            yield f"the exit code is 0, but the API server of {', '.join(waiting)} is not ready"

    def _resumes(self, run: Run) -> Iterator[str]:
        former = self._interrupted
        if (
            not former
            or former.step.command != run.step.command
            or run.outcome.code == 0
            or run.has_window_ended
            or not self._has(run, former.checkout)
        ):
            return
        needs_folder = run.step.value("restore_snapshot") in ("first", "last")
        if not needs_folder or _snapshots(run.before.checkouts[run.step.subject]) == _snapshots(
            former.after.checkouts[former.step.subject]
        ):
            yield f"'{former.step}' was interrupted, and the same command has ended with {run.failure}"

    def _versions(self, run: Run) -> Iterator[str]:
        self._has_asked |= (
            run.step.verb == "upgrade" and not run.is_preview and view.UPDATED in run.before.checkouts[run.step.subject]
        )
        updated = {name for name, host in run.after.up.items() if host.is_updated}
        if updated and not self._has_asked:
            yield f"{', '.join(sorted(updated))} has the newer runc, although no upgrade has asked for it"
        # Without masters, a restore knows only its checkout and the remote.
        back = {
            name
            for name, host in run.before.up.items()
            if host.is_updated and name in run.after.up and run.after.up[name].files
        }
        if run.before.ready and run.step.verb not in ("reset", "remove") and (back := back - updated):
            yield f"{', '.join(sorted(back))} has gone back to the former runc"

    def _addons(self, run: Run) -> Iterator[str]:
        """9. Unless it is told to, a run deletes only objects that its checkout has had. After site, the cluster has those of the inventory."""
        wanted = run.before.wanted_objects(run.step.subject)
        (known := self._known_objects.setdefault(run.step.subject, set())).update(wanted)
        if not run.after.ready or run.step.verb == "restore":
            return
        may_go = run.before.objects if run.step.value("addons_remove") else known
        if gone := run.before.objects - run.after.objects - (may_go - wanted if run.step.verb in PRUNING else set()):
            yield f"the run has deleted {', '.join(sorted(gone))}"
        if run.has_converged and run.step.verb in PRUNING and not run.is_limited and run.after.objects != wanted:
            yield f"the cluster has the objects {sorted(run.after.objects)}, but the inventory has {sorted(wanted)}"

    def _trial(self, run: Run) -> Iterator[str]:
        """10. An API server leaves a trial only on request, and never goes back to the behaviour of an older version."""
        request = run.step.value("upgrade_trial")
        if request and not run.is_preview and (run.outcome.code == 0 or run.was_interrupted or run.changed_hosts):
            self._trial_request = request
        for name, host in run.after.up.items():
            before = run.before.up[name].api_server if name in run.before.up else None
            if not before or not host.api_server or host.api_server == before:
                continue
            binary, behaviour = before
            _new_binary, new_behaviour = host.api_server
            if new_behaviour < behaviour:
                yield f"the API server of {name} has gone back from {behaviour} to {new_behaviour}"
            needed = ("rollback",) if new_behaviour == behaviour else ("rollback", "complete")
            if binary != behaviour and self._trial_request not in needed:
                yield f"the API server of {name} has left the trial, although no run has asked for that"

    def _window(self, run: Run) -> Iterator[str]:
        """11. After the end of a window no worker is begun, and a later window reboots no host again."""
        last = run.step.value("window")
        _last_wave, *later_waves = list(itertools.dropwhile(lambda wave: last not in wave, run.outcome.waves)) or [()]
        later = [name for wave in later_waves for name in wave]
        if workers := sorted(set(later) - self._masters):
            yield f"the window has ended with {last}, but the run has drained {', '.join(workers)}"
        if run.step.verb != "reboot" or run.is_preview:
            return
        if last and (again := self._rebooted.intersection(run.outcome.rebooted)):
            yield f"the run has rebooted {', '.join(sorted(again))} again"
        if run.has_window_ended:
            self._rebooted.update(run.outcome.rebooted)
        elif run.outcome.code == 0 or not last:
            self._rebooted = set()

    def _maintenance(self, run: Run) -> Iterator[str]:
        """12. No run changes or replaces a host that is out for maintenance. It counts as down, also while it runs."""
        if run.step.verb in IGNORING_MAINTENANCE:
            return
        out = self._out - run.leaving - run.step.names("maintenance_take_out", "maintenance_bring_back")
        if changed := sorted(name for name in out & set(run.changed_hosts) if _differs_beyond_records(run, name)):
            yield f"the run has changed {', '.join(changed)}, which is out for maintenance"
        if not (masters_out := ", ".join(sorted(out & self._masters))):
            return
        for outage in run.outcome.outages:
            if taken := sorted(outage.taken - out):
                yield f"the run took the {outage.kind} of {', '.join(taken)} down while {masters_out} was out"
        if run.outcome.code == 0 and (second := run.step.names("maintenance_take_out") & self._masters):
            yield f"{min(second)} may be shut down, although {masters_out} is out"
        if run.step.verb == "heal" and any(name.startswith("s") for name in run.changed_hosts):
            yield f"a spare has become a member while {masters_out} was out"

    def _running_versions(self, run: Run) -> Iterator[str]:
        """13. Only upgrade and restore change a version on a running node, unless the run drains or rebuilds it."""
        if run.step.verb in ("upgrade", "restore"):
            return
        emptied = run.step.names("container_runtime_rebuild", "maintenance_bring_back")
        if run.step.verb == "remove":
            emptied.update(run.outcome.drained)
        for name in sorted((run.before.up.keys() & run.after.up.keys()) - emptied):
            before, after = run.before.up[name].versions, run.after.up[name].versions
            if changed := sorted(
                package for package in before.keys() & after.keys() if before[package] != after[package]
            ):
                yield f"{run.step.verb} has changed the version of {', '.join(changed)} on {name}"

    def _room(self, run: Run) -> Iterator[str]:
        """14. Whatever makes room for pods comes before the first drain."""
        yield from (f"{gain} only after the first drain" for gain in run.outcome.late_room)

    def _waves(self, run: Run) -> Iterator[str]:
        """16. A master is drained alone, and workers at most a fifth at a time."""
        most = max(1, len(run.before.listed(run.step.subject, "workers")) // 5)
        for wave in run.outcome.waves if run.step.verb in ("upgrade", "reboot", "site") else ():
            if len(wave) > (1 if self._masters.intersection(wave) else most):
                yield f"the run has drained {', '.join(wave)} at the same time"

    def _bans(self, run: Run) -> Iterator[str]:
        """15. After a node has left with exit code 0, each ready API server that is in service bans it."""
        if run.outcome.code != 0 or run.is_preview or run.step.verb not in ("remove", "reset"):
            return
        leaving = run.step.names("remove_hosts" if run.step.verb == "remove" else "--limit")
        nodes = leaving & run.before.listed(run.step.subject, "masters", "workers")
        for master in sorted((run.before.ready & run.after.ready) - leaving - self._out):
            text = run.after.up[master].files.get(view.AUTHORIZATION, "")
            for name in sorted(nodes):
                if not re.search(rf"(?m)^# {name} (removed|expelled) at ", text):
                    yield f"{name} has left, but {master} accepts its certificates"


def _differs_beyond_records(run: Run, name: str) -> bool:
    """The records go to each master that grants the lock."""
    return run.before.up[name].setup != run.after.up[name].setup


def _changed(outcome: Outcome) -> list[str]:
    return re.findall(r"(?m)^(\S+) +: ok=\d+ +changed=[1-9]", outcome.output)


def _balanced(host: view.Host) -> set[str]:
    return set(re.findall(r"(?m)^ +server (\S+) ", host.files.get(view.BALANCER, "")))


def _recorded_backup(seen: View) -> int:
    """The time of the newest backup with keys, which status reads from the records of the cluster."""
    recorded = [
        json.loads(host.files[view.RECORDS])["backup"] for host in seen.up.values() if view.RECORDS in host.files
    ]
    return max((one["time"] for one in recorded if one["keys"]), default=0)


def _calls_backup_good(run: Run) -> bool:
    if run.step.verb == "drill":
        return run.outcome.code == 0 and not run.is_preview
    before, after = (seen.checkouts[run.step.subject].get("status/status.json") for seen in (run.before, run.after))
    return after not in (None, before) and not any(
        one["category"] == "backups" for one in json.loads(after)["findings"]
    )


def _snapshots(files: view.Files) -> list[str]:
    return sorted(path for path in view.below(files, "snapshots/") if path.endswith(".db"))


def _newest_opens(files: view.Files) -> bool:
    return any(not keys.lacking(files[name], keys.archived(files)) for name in _snapshots(files)[-1:])


def _places(seen: View) -> dict[str, set[str]]:
    """The keys of each place. Of the remote only the newest archive counts, because a new control node gets that one."""
    found = {f"the folder of {name}": keys.kept(files) for name, files in seen.checkouts.items()}
    found.update({f"the archives of {name}": keys.archived(files) for name, files in seen.checkouts.items()})
    return {
        **found,
        "the newest archive of the remote": {
            key for one in keys.archives(seen.remote)[-1:] for key in keys.secret(one)
        },
    }
