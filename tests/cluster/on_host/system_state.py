"""Print the system state that a cluster changes, apart from files: users, units, network, mounts, firewall rules, and programs."""

from __future__ import annotations

import json
import os
import pwd
import shutil
import subprocess
import sys

# Every use of iptables-nft creates these tables. They have only built-in chains.
IPTABLES_TABLES = {
    f"table {family} {name}" for family in ("ip", "ip6") for name in ("filter", "mangle", "nat", "raw", "security")
}


def output_lines(*command: str) -> list[str]:
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()


def read_firewall(tool: str, *arguments: str) -> list[str]:
    """A minimal host has no firewall tools before the first run."""
    return output_lines(tool, *arguments) if shutil.which(tool) else []


def programs() -> list[str]:
    found = set()
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            found.add(os.path.basename(os.readlink(f"/proc/{pid}/exe")))
        except OSError:  # the process has ended, or is a kernel thread
            continue
    return sorted(found)


def units() -> list[str]:
    listed = output_lines("systemctl", "list-units", "--all", "--plain", "--no-legend", "--type=service")
    return sorted({line.split()[0] for line in listed if line.split()[1] != "not-found"})


with open("/proc/mounts", encoding="utf-8") as file:
    mounts = [line.split()[1] for line in file]
saved = read_firewall("iptables-save") + read_firewall("ip6tables-save")

json.dump(
    {
        "users": sorted(entry.pw_name for entry in pwd.getpwall()),
        "units": units(),
        "links": sorted(os.listdir("/sys/class/net")),
        "routes": sorted(output_lines("ip", "-4", "route", "show")),
        "mounts": sorted(mounts),
        # Rules and custom chains. Built-in chains have a policy instead of "-".
        "rules": [line for line in saved if line.startswith("-A") or (line.startswith(":") and line.split()[1] == "-")],
        "tables": sorted(
            {line for line in read_firewall("nft", "list", "tables") if line.startswith("table ")} - IPTABLES_TABLES
        ),
        "programs": programs(),
        "listeners": sorted(line.split()[3] for line in output_lines("ss", "-Hltn")),
    },
    sys.stdout,
)
