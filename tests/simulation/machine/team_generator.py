"""Draws the steps of two operators who share a Git repository, and who often forget to pull and to push."""

from __future__ import annotations

import random
from collections.abc import Iterator

from tests.simulation import steps
from tests.simulation.machine import invariants
from tests.simulation.machine.engine import Machine
from tests.simulation.steps import FIRST, STORAGE, WRITE, Setup, Step

OPERATORS = (FIRST, "bert")


def draw_setup(rng: random.Random) -> Setup:
    return Setup(rng.choice((1, 3)), remote=rng.random() < 0.3, team=True)


class StepGenerator:
    """Yields steps without end. Take each step before you ask for the next."""

    def __init__(self, rng: random.Random, machine: Machine) -> None:
        self._rng = rng
        self._machine = machine
        self._cluster = machine.cluster
        self._number = 1

    def __iter__(self) -> Iterator[Step]:
        yield from map(steps.step, ("anna: backup", "anna: push", "bert: clone anna", "bert: backup"))
        weights = {
            self._change_password: 5,
            self._run_site: 3,
            self._use_git: 4,
            self._revoke: 2,
            self._rotate: 2,
            self._compare_statuses: 2,
            self._lose_keys: 1,
            self._restore: 1,
        }
        while True:
            (episode,) = self._rng.choices(list(weights), list(weights.values()))
            self._number += 1
            yield from map(steps.step, episode(self._rng.choice(OPERATORS)))

    def _run(self, operator: str, command: str) -> Iterator[str]:
        """Run a playbook until it succeeds. It may be killed first."""
        if self._rng.random() < 0.2:
            yield f"{operator}: {command} killed={WRITE}:{self._rng.randint(1, 5)}"
            if self._machine.log[-1].ending == invariants.FINISHED:
                return
        yield f"{operator}: {command}"
        if self._machine.log[-1].ending == invariants.REFUSED:
            yield f"{operator}: follow"

    def _change_password(self, operator: str) -> Iterator[str]:
        yield f"{operator}: set password={self._number}"
        if self._rng.random() < 0.5:
            yield f"{operator}: push"
        yield from self._run(operator, "site")

    def _run_site(self, operator: str) -> Iterator[str]:
        yield from self._run(operator, self._rng.choice(("site", "site --limit=w1", "backup")))

    def _use_git(self, operator: str) -> Iterator[str]:
        yield f"{operator}: {self._rng.choice(('pull', 'push'))}"

    def _revoke(self, operator: str) -> Iterator[str]:
        yield from self._run(operator, f"kubeconfig pki_user=person{self._number}")

    def _rotate(self, operator: str) -> Iterator[str]:
        yield from self._run(operator, self._rng.choice(("rotate_ca", "rotate_keys rotate_token_seconds=0")))

    def _compare_statuses(self, _operator: str) -> Iterator[str]:
        yield from ("anna: push", "bert: push", "anna: pull", "anna: status", "bert: status")

    def _lose_keys(self, operator: str) -> Iterator[str]:
        yield from self._run(operator, "backup")
        yield f"{operator}: lose_pki"
        if self._cluster.setup.remote and self._rng.random() < 0.5:
            yield f"{STORAGE}: empty"
        for name in (operator, *OPERATORS):
            yield from self._run(name, "backup")

    def _restore(self, operator: str) -> Iterator[str]:
        """The operator has a backup, but knows nothing of what the colleague has done since."""
        (colleague,) = set(OPERATORS) - {operator}
        yield from self._run(operator, "backup")
        yield from self._revoke(colleague)
        yield f"{','.join(self._cluster.setup.members)}: empty"
        yield f"{operator}: restore restore_snapshot=latest"
        yield from self._run(operator, "site")
