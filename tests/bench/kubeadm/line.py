"""A network namespace for the control node, with a slow line to the hosts of the lab."""

from __future__ import annotations

import contextlib
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from lab import podman
from lab.inventory import Host
from lab.process import run
from tests.cluster.wait import wait_until

PACKAGES = ("vde-switch", "vde-wirefilter")
MEGABITS = 20
ROUND_TRIP_MS = 50

NAMESPACE = "quorate-control"
LAUNCHER = ("ip", "netns", "exec", NAMESPACE)
# For the programs that LAUNCHER starts, these files replace those in /etc.
SETTINGS = Path("/etc/netns", NAMESPACE)
# The tap devices in the namespace, and on the bridge of the hosts.
CONTROL_END, HOSTS_END = "quorate-control", "quorate-line"


@contextlib.contextmanager
def slow_line(control_node: Host, *, etc_hosts: str) -> Iterator[None]:
    """Connect the namespace to the network of the hosts, and to no other. wirefilter adds the delay, because a kernel may lack netem."""
    bridge = podman.get_bridge(control_node.network)
    # A run that was killed has left its namespace.
    _remove()
    with contextlib.ExitStack() as stack:
        stack.callback(_remove)
        SETTINGS.mkdir(parents=True)
        (SETTINGS / "hosts").write_text(f"127.0.0.1 localhost\n{etc_hosts}", encoding="ascii")
        run(["ip", "netns", "add", NAMESPACE])
        run([*LAUNCHER, "ip", "link", "set", "lo", "up"])
        _add_tap(CONTROL_END, launcher=LAUNCHER)
        run([*LAUNCHER, "ip", "address", "add", f"{control_node.address}/24", "dev", CONTROL_END])
        _add_tap(HOSTS_END)
        # A bridge takes the lowest MAC address of its ports.
        run(["ip", "link", "set", HOSTS_END, "address", "fe:ff:ff:ff:ff:ff", "master", bridge])

        hub = Path(stack.enter_context(tempfile.TemporaryDirectory()), "hub")
        stack.enter_context(_running([*LAUNCHER, "vde_switch", "--hub", f"--tap={CONTROL_END}", f"--sock={hub}"]))
        wait_until("vde_switch", (hub / "ctl").exists, within=30)
        stack.enter_context(_running(["wirefilter", "-v", f"{hub}:tap://{HOSTS_END}", "-d", str(ROUND_TRIP_MS // 2)]))
        yield


def count_bytes() -> tuple[int, int]:
    """How many bytes the control node has sent and received so far, with all headers."""
    statistics = Path("/sys/class/net", HOSTS_END, "statistics")
    return int((statistics / "rx_bytes").read_text()), int((statistics / "tx_bytes").read_text())


def _add_tap(name: str, *, launcher: tuple[str, ...] = ()) -> None:
    run([*launcher, "ip", "tuntap", "add", name, "mode", "tap"])
    run([*launcher, "ip", "link", "set", name, "up"])
    limit = ["tbf", "rate", f"{MEGABITS}mbit", "burst", "32kb", "latency", f"{ROUND_TRIP_MS}ms"]
    run([*launcher, "tc", "qdisc", "add", "dev", name, "root", *limit])


@contextlib.contextmanager
def _running(command: list[str]) -> Iterator[None]:
    """Both programs end with their input, so they do not outlive this process."""
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as process:
        try:
            podman.give_priority_of_hosts(process.pid)
            yield
        finally:
            process.kill()


def _remove() -> None:
    run(["ip", "link", "delete", HOSTS_END], check=False)
    run(["ip", "netns", "delete", NAMESPACE], check=False)
    shutil.rmtree(SETTINGS, ignore_errors=True)
