"""Sequences of steps, and their text. A sequence is a cluster and its steps, separated by semicolons:

    masters=3 remote pool events; bert: copy anna; anna: rotate_keys killed=m2:3; m3: empty; bert: site --limit=m3

The cluster has the worker w1, and anna has built it. With events it has an etcd for Events. The subject of a step is a checkout, or hosts:

    NAME: PLAYBOOK [--OPTION] [VARIABLE=VALUE] [killed=HOST:N]   the run is killed after its N-th change of this host
    NAME: copy OTHER                 the whole folder of another checkout, as it is now
    NAME: copy_pki OTHER             only its pki
    NAME: clone OTHER                only its inventory, as on a new control node
    NAME: add HOST, drop HOST,HOST   edit the inventory. A master that is added is no member of etcd, and s1 is a spare
    NAME: add_member HOST,HOST       make masters members of etcd in the inventory
    NAME: set SETTING=VALUE          api_flag, etcd_flag, kubelet_flag or token_version to a number, minor to a minor version,
                                     reserve or drain to yes or no, isolation to its mode, trusted_cas to their number,
                                     uploads to the key of the members or to none, marks to the key of a label and a taint of all nodes,
                                     events to separate or shared, or addon to the names of the ConfigMaps of the add-on shop, or to none
    NAME: update                     install a collection with newer default versions, only with played hosts
    NAME: delete PATH                a file of pki
    HOST,HOST: stop, start, empty, fill_disk, free_disk

upgrade and reboot also take window=HOST: their window ends as soon as this host is begun.
restore and reset need no confirmation here, and restore_snapshot may also be first or last: of the snapshots in the checkout.

Only the state machine takes these:

    storage: stop, start             the backup storage is down, or up again
    storage: copy_archive            its first archive is copied to the next number
    storage: plant_snapshots         its first snapshot is copied to a later name, encrypted and plain
    NAME: set passphrase=N           the passphrase of the archives, which begins as 1
    NAME: rotate_passphrases         with all lower numbers as the former passphrases
    NAME: PLAYBOOK killed=write:N    the run is killed after its N-th write of a local file, a stored file or the records
    NAME: kubeconfig pki_user=USER   here, this always revokes

With team, which also needs the state machine, the checkouts are clones of one Git repository, and masters keep a copy of pki:

    NAME: set password=N             a secret that site applies
    NAME: pull                       commit its settings, and merge those of the repository
    NAME: push                       commit all that Git shows, pull, and push
    NAME: lose_pki                   delete the directory
    storage: empty                   the backup storage loses all files
    NAME: follow                     do what the refusal of its last run says, and repeat the run until it succeeds
"""

from __future__ import annotations

import dataclasses
import re

FIRST = "anna"
CHECKOUT_VERBS = ("copy", "copy_pki", "clone", "add", "add_member", "drop", "set", "delete", "update")
TEAM_VERBS = ("pull", "push", "lose_pki", "follow")
HOST_VERBS = ("stop", "start", "empty", "fill_disk", "free_disk")
KILLED = "killed="
STORAGE = "storage"
WRITE = "write"
PKI_FILES = (
    "encryption/keys.json",
    "etcd/ca.key",
    "kubernetes/ca.key",
    "service_account/signing.key",
    "encryption/former.json",
    "rotation.json",
)
"""The files that drawn sequences delete."""


@dataclasses.dataclass(frozen=True)
class Setup:
    masters: int = 1
    remote: bool = False
    pool: bool = False
    events: bool = False
    team: bool = False

    def __str__(self) -> str:
        options = [name for name in ("remote", "pool", "events", "team") if getattr(self, name)]
        return " ".join([f"masters={self.masters}", *options])

    @property
    def members(self) -> list[str]:
        return [f"m{number}" for number in range(1, self.masters + 1)]


@dataclasses.dataclass(frozen=True)
class Step:
    subject: str
    verb: str
    words: tuple[str, ...] = ()

    def __str__(self) -> str:
        return " ".join((f"{self.subject}:", self.verb, *self.words))

    @property
    def is_run(self) -> bool:
        return self.verb not in (*CHECKOUT_VERBS, *TEAM_VERBS, *HOST_VERBS)

    @property
    def command(self) -> tuple[str, ...]:
        """The playbook and its arguments, without the interruption."""
        return (self.verb, *(word for word in self.words if not word.startswith(KILLED)))

    @property
    def kill_after(self) -> tuple[str, int] | None:
        host, _colon, number = self.value("killed").partition(":")
        return (host, int(number)) if host else None

    @property
    def needs_machine(self) -> bool:
        """Whether only the state machine can take this step."""
        if self.verb in ("rotate_passphrases", *TEAM_VERBS) or self.value("passphrase"):
            return True
        return self.subject == STORAGE or self.value("killed").startswith(f"{WRITE}:")

    def value(self, name: str) -> str:
        """Of an option or a variable; empty if the step does not have it."""
        return next((word.partition("=")[2] for word in self.words if word.startswith(f"{name}=")), "")

    def names(self, *variables: str) -> set[str]:
        return {name for variable in variables for name in self.value(variable).split(",") if name}


@dataclasses.dataclass(frozen=True)
class Sequence:
    setup: Setup
    steps: tuple[Step, ...]

    def __str__(self) -> str:
        return "; ".join(map(str, (self.setup, *self.steps)))


def step(text: str) -> Step:
    if not (found := re.fullmatch(r"\s*([a-z][\w,]*):\s+(\w+)(.*)", text, re.DOTALL)):
        raise ValueError(
            f"'{text.strip()}' is no step. Write 'SUBJECT: VERB ARGUMENTS', such as 'anna: site --limit=w1'."
        )
    return Step(found[1], found[2], tuple(found[3].split()))


def sequence(text: str) -> Sequence:
    head, *rest = text.strip().rstrip(";").split(";")
    if not (found := re.fullmatch(r"masters=([135])( remote)?( pool)?( events)?( team)?", " ".join(head.split()))):
        raise ValueError(
            f"'{head.strip()}' is no cluster. Begin with 'masters=1', 'masters=3' or 'masters=5', then 'remote', 'pool', 'events' and 'team' if wanted."
        )
    return Sequence(Setup(int(found[1]), *map(bool, found.groups()[1:])), tuple(map(step, rest)))
