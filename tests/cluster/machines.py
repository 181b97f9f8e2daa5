"""What only a virtual machine shows, because it has its own kernel and swap."""

from __future__ import annotations

from testinfra.host import Host

from .hosts import run_command
from .lab_command import run_lab_command

BOOT_ID = "cat /proc/sys/kernel/random/boot_id"
NODE_PROGRAMS = ("conntrack", "haproxy", "ipset", "iptables", "nft")


def list_node_programs(machine: Host) -> list[str]:
    """The programs of a node's packages that a machine has. A new one has none."""
    return [name for name in NODE_PROGRAMS if machine.exists(name)]


def assert_system_is_configured(machine: Host) -> None:
    assert machine.sysctl("net.bridge.bridge-nf-call-iptables") == 1
    assert machine.sysctl("net.ipv4.ip_forward") == 1
    assert run_command(machine, "swapon --show") == ""
    assert " swap " in machine.file("/etc/fstab").content_string, "swap must be turned off without a change of fstab"
    assert run_command(machine, "systemctl list-units --failed --plain --no-legend") == ""


def cut_power(machine: Host, name: str) -> None:
    """Switch a machine off without a shutdown, and wait until it has booted again."""
    boot_id = run_command(machine, BOOT_ID)
    run_lab_command("kill", name)
    run_lab_command("start", name)
    assert run_command(machine, BOOT_ID) != boot_id
