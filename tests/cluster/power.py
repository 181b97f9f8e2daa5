"""Shuts hosts down, and powers those on that reboot themselves."""

from __future__ import annotations

import threading
from collections.abc import Callable, Collection

from testinfra.host import Host

from lab import podman

from .background import BackgroundThreads
from .lab_command import run_lab_command
from .wait import wait_until


def shut_down(host: Host, name: str) -> None:
    """Let a host end its services, and wait until it is off. The lab command `start` switches it on again."""
    host.run("systemd-run --on-active=1 --timer-property=AccuracySec=100ms systemctl poweroff")
    wait_until(f"the shutdown of {name}", lambda: not _is_on(name), within=180, every=1)
    # It also closes the SSH connections to the host.
    run_lab_command("kill", name)


def _is_on(name: str) -> bool:
    return any(container.name == name and container.running for container in podman.existing())


class PowerSupply(BackgroundThreads):
    """Starts hosts again that have gone off. podman leaves a container off if its systemd reboots."""

    def __init__(self, names: Collection[str], *, while_off: Callable[[str], None] = lambda _name: None) -> None:
        """Create it. It watches the hosts during the `with` block.

        Args:
            names: the hosts to watch.
            while_off: is called with the name of each host that has gone off, before the host is started again.
        """
        super().__init__()
        self._names = names
        self._while_off = while_off
        self._threads = [threading.Thread(target=self._watch, daemon=True)]

    def _watch(self) -> None:
        while not self._stop.wait(1):
            for name in [
                container.name
                for container in podman.existing()
                if container.name in self._names and not container.running
            ]:
                self._while_off(name)
                # It also closes the SSH connections to the host.
                run_lab_command("kill", name)
                run_lab_command("start", name)
