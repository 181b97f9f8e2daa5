"""Draws the steps of a sequence. It looks at the machine, so that a cluster does not stay broken for long."""

from __future__ import annotations

import random
from collections.abc import Iterator

from tests.simulation import steps
from tests.simulation.machine import invariants
from tests.simulation.machine.engine import Machine
from tests.simulation.steps import FIRST, PKI_FILES, STORAGE, WRITE, Setup, Step

CHECKOUTS = (FIRST, "bert", "carl")


def draw_setup(rng: random.Random) -> Setup:
    return Setup(rng.choice((1, 3)), remote=rng.random() < 0.5, pool=rng.random() < 0.4)


class StepGenerator:
    """Yields steps without end. Take each step before you ask for the next."""

    def __init__(self, rng: random.Random, machine: Machine) -> None:
        self._rng = rng
        self._machine = machine
        self._cluster = machine.cluster
        # The checkout that has changed the whole cluster last. No step damages it.
        self._leader = FIRST

    def __iter__(self) -> Iterator[Step]:
        yield from map(steps.step, ("anna: backup", "bert: copy anna", "carl: copy anna"))
        weights = {
            self._run_any_playbook: 8,
            self._rotate: 3,
            self._copy_checkout: 5,
            self._damage_checkout: 2,
            self._hand_over: 1,
            self._go_back: 1,
            self._lock_out: 1,
            self._lose_hosts: 3,
            self._add_or_expel_worker: 2,
        }
        if self._cluster.setup.pool:
            weights[self._replace_token] = 2
        if self._cluster.setup.remote:
            weights[self._disturb_storage] = 2
        while True:
            (episode,) = self._rng.choices(list(weights), list(weights.values()))
            yield from map(steps.step, episode())

    def _choose(self, *choices):
        return self._rng.choice(choices)

    def _choose_follower(self) -> str:
        return self._rng.choice([name for name in CHECKOUTS if name != self._leader])

    def _choose_host(self) -> str:
        return self._choose(*self._cluster.setup.members, "w1")

    def _choose_restore(self) -> str:
        snapshot = self._choose("latest", "latest", "first")
        older_keys = " restore_older_keys=true" if self._rng.random() < 0.2 else ""
        return f"restore restore_snapshot={snapshot}{older_keys}"

    def _run(self, checkout: str, command: str) -> Iterator[str]:
        """Run a playbook. It may be killed first, and then may or may not be repeated."""
        if self._rng.random() < 0.35:
            is_long = command.startswith(("rotate", "restore"))
            write_number = self._rng.randint(1, 25 if is_long else 5)
            change_number = self._rng.randint(1, 4 if is_long else 1)
            moment = self._choose(f"{WRITE}:{write_number}", f"{self._choose_host()}:{change_number}")
            yield f"{checkout}: {command} killed={moment}"
            if self._machine.log[-1].ending == invariants.KILLED and self._choose(True, False):
                yield f"{checkout}: {command}"
        else:
            yield f"{checkout}: {command}"
        changes_all_hosts = command not in invariants.KEEPING_HOSTS and "--limit" not in command
        if self._machine.log[-1].ending == invariants.FINISHED and changes_all_hosts:
            self._leader = checkout

    def _run_any_playbook(self) -> Iterator[str]:
        limited = f"site --limit={self._choose_host()}"
        command = self._choose("site", "site", limited, limited, "backup", self._choose_restore())
        yield from self._run(self._choose(*CHECKOUTS), command)

    def _rotate(self) -> Iterator[str]:
        command = self._choose(
            "rotate_keys",
            "rotate_keys rotate_token_seconds=0",
            "rotate_keys rotate_only=encryption",
            "rotate_keys rotate_only=service_account rotate_token_seconds=0",
            "rotate_keys rotate_only=pool_tokens",
            "rotate_ca",
            "rotate_ca rotate_only=kubernetes",
            "rotate_ca rotate_only=etcd",
        )
        until = self._choose("", "", "", " rotate_until=add", " rotate_until=use")
        yield from self._run(self._choose(self._leader, *CHECKOUTS), command + until)

    def _lock_out(self) -> Iterator[str]:
        """Follow "An administrator leaves", while colleagues work and may miss the new passphrase."""
        checkout = self._leader
        number = 1 + max(int(other.inventory.passphrase) for other in self._cluster.checkouts.values())
        yield f"{checkout}: set passphrase={number}"
        yield from self._run(checkout, "rotate_passphrases")
        if self._machine.log[-1].ending == invariants.KILLED:
            yield from self._run_any_playbook()
            yield f"{checkout}: rotate_passphrases"
        yield from self._run(checkout, "rotate_all rotate_token_seconds=0")
        colleague = self._rng.choice([name for name in CHECKOUTS if name != checkout])
        yield self._choose(f"{colleague}: set passphrase={number}", f"{colleague}: copy_pki {checkout}")
        yield from self._run(colleague, "backup")

    def _copy_checkout(self) -> Iterator[str]:
        target = self._choose_follower()
        source = self._choose(self._leader, *(name for name in CHECKOUTS if name != target))
        verb = self._choose("copy", "copy", "copy_pki", "clone" if self._cluster.setup.remote else "copy")
        yield f"{target}: {verb} {source}"

    def _hand_over(self) -> Iterator[str]:
        successor = self._choose_follower()
        verb = "clone" if self._cluster.setup.remote else "copy"
        yield f"{successor}: {verb} {self._leader}"
        yield from self._run(successor, self._choose("site", "backup", self._choose_restore()))

    def _go_back(self) -> Iterator[str]:
        """Restore on purpose with the newest backups, but with the pki of another checkout."""
        target, source = self._rng.sample([name for name in CHECKOUTS if name != self._leader], 2)
        yield f"{target}: copy {self._leader}"
        yield f"{target}: copy_pki {source}"
        yield from self._run(
            target, f"restore restore_snapshot={self._choose('first', 'latest')} restore_older_keys=true"
        )
        yield from self._run(target, self._choose("site", "backup"))

    def _damage_checkout(self) -> Iterator[str]:
        if self._cluster.setup.masters > 1 and self._rng.random() < 0.3:
            yield f"{self._choose_follower()}: drop {self._choose('m3', 'm2,m3')}"
        else:
            yield f"{self._choose_follower()}: delete {self._choose(*PKI_FILES)}"

    def _lose_hosts(self) -> Iterator[str]:
        hosts = self._choose(self._choose_host(), self._choose_host(), ",".join(self._cluster.setup.members))
        if self._choose(True, False):
            yield f"{hosts}: stop"
            yield from self._run_any_playbook()
            yield f"{hosts}: start"
            return
        yield f"{hosts}: empty"
        for checkout in (self._choose(*CHECKOUTS), self._leader):
            if not self._cluster.has_quorum:
                yield from self._run(checkout, self._choose_restore())

    def _add_or_expel_worker(self) -> Iterator[str]:
        checkout = self._choose(self._leader, *CHECKOUTS)
        worker = self._cluster.checkouts[checkout].inventory.workers[-1]
        if worker == "w1":
            number = len(self._cluster.hosts) - self._cluster.setup.masters + 1
            yield f"{checkout}: add w{number}"
            yield from self._run(checkout, "site")
        else:
            yield from self._run(checkout, f"remove remove_hosts={worker} remove_compromised=true")

    def _replace_token(self) -> Iterator[str]:
        version = max(checkout.inventory.token_version for checkout in self._cluster.checkouts.values())
        yield f"{self._leader}: set token_version={version + 1}"
        yield from self._run(self._leader, "site")

    def _disturb_storage(self) -> Iterator[str]:
        if self._choose(True, False):
            yield f"{STORAGE}: copy_archive"
            yield f"{STORAGE}: plant_snapshots"
            return
        yield f"{STORAGE}: stop"
        yield from self._choose(self._run_any_playbook, self._rotate)()
        yield f"{STORAGE}: start"
