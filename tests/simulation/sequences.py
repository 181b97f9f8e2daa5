"""Draws sequences with Hypothesis.

A run costs seconds, so steps are not drawn evenly. A sequence begins with a past from a short list, which leaves checkouts of different ages and
is run only once. Then come episodes: a few steps that belong together, in which an outdated checkout, a limit, a lost host or a kill is likely.
"""

from __future__ import annotations

from collections.abc import Callable

import hypothesis
from hypothesis import configuration, strategies

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from tests.bench.played.cluster import ROOT
from tests.simulation import steps
from tests.simulation.steps import PKI_FILES, Sequence, Setup

PLAYED = (
    Setup(1, remote=True, pool=True),
    Setup(1),
    Setup(3, remote=True, pool=True, events=True),
    Setup(3),
)
REAL = (Setup(3, remote=True, pool=True, events=True), Setup(3))
PASTS = (
    "",
    "anna: rotate_keys",
    "anna: rotate_keys rotate_token_seconds=0",
    "anna: rotate_ca rotate_until=use; carl: copy anna",
    "anna: rotate_ca rotate_until=use; carl: copy anna; anna: rotate_ca",
    "anna: add w2; anna: site; carl: copy anna; anna: remove remove_hosts=w2 remove_compromised=true",
)
BEGIN_TRIAL = f"upgrade upgrade_trial={_component_table.versions('1.37')['kubernetes']}"
NEW_TOKEN = "anna: set token_version=2; anna: site"
EXAMPLES = 30


class _Writer:
    """Writes one sequence. Each method that it draws from is an episode."""

    def __init__(self, draw: Callable, *, real: bool) -> None:
        self._draw, self._real = draw, real
        self.setup: Setup = self._one(*(REAL if real else PLAYED))
        self.texts: list[str] = []
        self._checkouts, self._masters = ["bert", "anna"], self.setup.members
        self._say("anna: backup; bert: copy anna")
        self._say(self._one(*PASTS, *[NEW_TOKEN] * self.setup.pool))
        episodes = (
            self.run,
            self.edit,
            self.interrupt,
            self.lose_host,
            self.restore,
            self.damage,
            self.grow,
            self.shrink,
            self.interrupt,
        )
        # The hosts of the lab have the binaries of one version, and the probe knows neither reboots nor spares.
        played = (
            ()
            if real
            else (self.upgrade, self.trial, self.update, self.reboot, self.heal, self.addon, self.window, self.maintain)
        )
        for _episode in range(self._one(3, 4)):
            self._one(*episodes, self.reset, *played)()

    def _one(self, *choices):
        return self._draw(strategies.sampled_from(choices))

    def _say(self, text: str) -> None:
        self.texts += [part.strip() for part in text.split(";") if part]
        if "carl: c" in text and "carl" not in self._checkouts:
            self._checkouts.insert(0, "carl")

    def _who(self) -> str:
        return self._one(*self._checkouts)

    def _limit(self) -> str:
        return self._one("", " --limit=w1", f" --limit={self._masters[-1]}", "", " --limit=m1")

    def _command(self) -> str:
        site = f"site{self._limit()}"
        reading = (
            "status",
            "site --check",
            "drill",
            self._one("history", "maintain_etcd", "kubeconfig", "monitoring", "user_data", "diagnose"),
        )
        rotating = ("rotate_keys", "rotate_ca rotate_only=etcd rotate_until=add", "rotate_ca rotate_only=kubernetes")
        return self._one(
            site,
            "backup",
            self._one(site, "site --limit=w1 container_runtime_rebuild=w1"),
            f"renew_certificates pki_renew=all{self._limit()}",
            self._one(*reading),
            self._one(*rotating),
        )

    def _setting(self) -> str:
        if self._one(False, False, False, True):
            return f"events={'shared' if self.setup.events else 'separate'}"
        if self._one(False, False, False, True):
            uploads = ("uploads=first-key", "uploads=second-key", "uploads=none") if self.setup.remote else ()
            return self._one("reserve=no", "reserve=yes", "drain=yes", "trusted_cas=0", "trusted_cas=2", *uploads)
        return f"{self._one('api_flag', 'etcd_flag', 'kubelet_flag', *['token_version'] * self.setup.pool)}={self._one(2, 3)}"

    def _restore(self) -> str:
        snapshot = self._one("latest", "latest", "first") if self.setup.remote else self._one("last", "first")
        return f"restore restore_snapshot={snapshot}{self._one('', '', ' restore_older_keys=true')}"

    def _successor(self, who: str) -> str:
        """The same checkout, or a new one that is as current."""
        if not (verb := self._one("", "copy", *["clone"] * self.setup.remote)) or who == "carl":
            return who
        self._say(f"carl: {verb} {who}")
        return "carl"

    def _maybe_killed(self, who: str, command: str, host: str) -> None:
        if self._one(True, False):
            self._say(f"{who}: {command} killed={host}:{self._one(1, 2, 3, 4)}")
        self._say(f"{who}: {command}")

    def run(self) -> None:
        self._say(f"{self._who()}: {self._command()}")

    def edit(self) -> None:
        who = self._who()
        self._say(f"{who}: set {self._setting()}; {who}: site{self._limit()}")

    def interrupt(self) -> None:
        who, host = self._one("anna", "anna", self._who()), self._one(*self._masters, "w1")
        upgrade = () if self._real else ("upgrade",)
        command = self._one(
            "rotate_keys", "site", "rotate_ca rotate_only=kubernetes", self._restore(), "backup", *upgrade
        )
        if command in ("site", "upgrade"):
            self._say(f"{who}: set {self._setting() if command == 'site' else 'minor=1.37'}")
        if self._real or self._one(True, True, False):
            self._say(
                f"{who}: {command} killed={host}:{self._one(*range(1, 3 if command in ('site', 'backup') or host == 'w1' else 9))}"
            )
        else:
            self._say(f"{host}: fill_disk; {who}: {command}; {host}: free_disk")
        if self._one(False, True):
            self.run()
        self._say(f"{self._successor(who)}: {command}")

    def upgrade(self) -> None:
        self._say("anna: set minor=1.37")
        self._say(self._one("", "anna: add w5", f"anna: set marks={self._one('a', 'b')}"))
        self._maybe_killed("anna", f"upgrade{self._one('', '', ' --limit=masters')}", self._one(*self._masters))
        self.run()

    def window(self) -> None:
        command = self._one("upgrade", "reboot reboot_all=true")
        self._say("anna: add w4; anna: site")
        if command == "upgrade":
            self._say("anna: set minor=1.37")
        self._say(f"anna: {command} window={self._one(*self._masters, 'w1')}")
        if self._one(True, False):
            self._say("w4: stop; anna: remove remove_hosts=w4")
        else:
            self.run()
        self._maybe_killed(self._successor("anna"), f"{command} window=w4", "w1")

    def trial(self) -> None:
        self._maybe_killed("anna", BEGIN_TRIAL, self._one(*self._masters))
        self.run()
        ending = self._one("rollback", "complete")
        if ending == "complete":
            self._say("anna: set minor=1.37")
        self._maybe_killed("anna", f"upgrade upgrade_trial={ending}", self._one(*self._masters))
        self._say(f"{self._who()}: {self._one('site', 'upgrade', 'upgrade upgrade_trial=rollback')}")

    def update(self) -> None:
        self._say(f"anna: update; anna: {self._command()}")
        if self._one(True, False):
            self._say(f"anna: upgrade{self._one('', ' --limit=masters', f' killed=m1:{self._one(1, 2, 3)}')}")
        self._say(f"{self._who()}: site{self._limit()}")

    def addon(self) -> None:
        self._say("anna: set addon=a,b")
        self._maybe_killed("anna", "site", "m1")
        who = self._who()
        self._say(f"{who}: set addon={self._one('none', 'a', 'b,c')}")
        self._say(
            f"{who}: {self._one(self._command(), 'site', f'site addons_remove=shop killed=m1:{self._one(1, 2)}')}"
        )
        self._say(f"anna: site{self._one('', ' addons_remove=shop')}")

    def reboot(self) -> None:
        who, host = self._who(), self._one(*self._masters, "w1")
        if self._one(True, False):
            self._maybe_killed(who, "reboot reboot_all=true", host)
        else:
            self._say(f"{host}: stop; {who}: reboot reboot_all=true{self._limit()}; {host}: start")

    def maintain(self) -> None:
        host = self._one(*self._masters, "w1")
        # The first master runs the drain, so the changes are its own.
        self._maybe_killed(self._who(), f"maintenance maintenance_take_out={host}", "m1")
        fault = self._one("stop", "", "stop")
        self._say(f"{host}: {fault}" if fault else "")
        who = self._who()
        other = self._one(*reversed(self._masters))
        commands = ("heal", "reboot reboot_all=true", f"maintenance maintenance_take_out={other}", "site")
        command = self._one(self._command(), *commands)
        if command == "heal":
            self._say(f"{who}: add s1")
        elif command == "site":
            self._say(f"{who}: set {self._setting()}")
        self._say(f"{who}: {command}; {host}: start")
        if len(self._masters) >= 3 and self._one(True, False):
            self._say(f"{host}: empty")
        self._maybe_killed(self._who(), f"maintenance maintenance_bring_back={host}", host)

    def heal(self) -> None:
        if len(self._masters) < 3:
            self.grow()
            return
        who, host = self._one("anna", self._who()), self._one(*self._masters)
        self._say(f"{who}: add s1; {host}: stop")
        self._maybe_killed(who, "heal", "s1")
        self._say(f"{host}: start; {self._who()}: site")

    def reset(self) -> None:
        who, host = self._who(), self._one(*reversed(self._masters), "w1")
        self._say(f"{who}: reset --limit={host}; {self._who()}: site{self._one(f' --limit={host}', '')}")

    def lose_host(self) -> None:
        host, who = self._one(*reversed(self._masters), "w1"), self._who()
        if self._one(True, False):
            self._say(f"{host}: empty; {who}: site{self._one(f' --limit={host}', '')}")
        else:
            self._say(f"{host}: stop; {who}: set {self._setting()}; {who}: {self._command()}; {host}: start")

    def restore(self) -> None:
        if len(self._masters) >= 3 and self._one(False, False, True):
            self._say(f"{','.join(self._masters[1:])}: empty")
            self._maybe_killed(self._who(), "restore restore_from=members", self._one(*self._masters))
            self.run()
            return
        if self._one(True, False):
            self._say(f"{','.join(self._masters)}: empty")
        self._say(f"{self._successor(self._who())}: {self._restore()}")
        self.run()

    def damage(self) -> None:
        self._say("carl: copy anna")
        self._say(self._one("carl: copy_pki bert", f"carl: delete {self._one(*PKI_FILES)}"))
        self._say(
            f"carl: {self._one('backup', self._command(), self._restore())}; anna: {self._one('site --check', 'backup', 'status')}"
        )

    def grow(self) -> None:
        if self._masters == ["m1"] and self._one(True, False):
            self._masters = ["m1", "m2", "m3"]
            self._say("anna: add m2; anna: add m3; anna: add_member m2,m3")
            self._maybe_killed("anna", "site", self._one("m2", "m3"))
            self.run()
            return
        who, host = self._who(), self._one(f"m{len(self._masters) + 1}", "w3")
        self._masters = self._masters + [host] * host.startswith("m")
        self._say(f"{who}: add {host}; {who}: site{self._one(f' --limit={host}', '')}")
        self.run()

    def shrink(self) -> None:
        if not (others := ",".join(self._masters[1:])):
            self.grow()
        elif self._one(True, False):
            self._say(f"carl: copy {self._one('anna', 'bert')}; carl: drop {others}; carl: {self._command()}")
        else:
            self._maybe_killed("anna", f"remove remove_hosts={others} remove_force=true", self._one(*self._masters))
            self._masters = self._masters[:1]
            self.run()


def strategy(*, real: bool = False) -> strategies.SearchStrategy[Sequence]:
    """With C(real), only steps that the lab can take."""

    @strategies.composite
    def sequences(draw: Callable) -> Sequence:
        writer = _Writer(draw, real=real)
        return Sequence(writer.setup, tuple(map(steps.step, writer.texts)))

    return sequences()


def of_seed(seed: int, *, real: bool = False) -> Sequence:
    """The last of some examples, because Hypothesis begins with the simplest ones for every seed."""
    drawn: list[Sequence] = []
    configuration.set_hypothesis_home_dir(ROOT / ".cache/hypothesis")

    @hypothesis.seed(seed)
    @hypothesis.settings(
        max_examples=EXAMPLES,
        database=None,
        deadline=None,
        phases=[hypothesis.Phase.generate],
        suppress_health_check=list(hypothesis.HealthCheck),
    )
    @hypothesis.given(strategy(real=real))
    def collect(sequence: Sequence) -> None:
        drawn.append(sequence)

    collect()
    return drawn[-1]
