# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write metrics that no component has itself, for the textfile collector of node_exporter. host-metrics.timer starts it.

usage: host_metrics.py STATE SNAPSHOTS
STATE is the folder with the records of the collection, and SNAPSHOTS the one with the snapshots of etcd.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import ssl
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

SNAPSHOT = re.compile(r"\d{8}T\d{6}Z\.db")

HELP = {
    "quorate_backup_has_keys": "Whether the last good run of the playbook backup has saved the CAs and keys.",
    "quorate_backup_time_seconds": "When the playbook backup last succeeded, in seconds since the epoch.",
    "quorate_certificate_not_after_seconds": "When a certificate expires, in seconds since the epoch. Of a CA bundle, the first certificate counts.",
    "quorate_component_active": "Whether the systemd unit of a component is active. One that a timer starts counts as active unless it has failed.",
    "quorate_drill_begin_time_seconds": "When the last drill of the latest backup began, in seconds since the epoch. 0 if none is recorded.",
    "quorate_drill_pass_time_seconds": "When a drill of the latest backup last passed, in seconds since the epoch. 0 if none is recorded.",
    "quorate_etcd_snapshot_time_seconds": "When the newest snapshot of etcd on this host was saved, in seconds since the epoch.",
    "quorate_volume_backup_time_seconds": "When Velero had last saved a claim, as the playbook backup has found it, in seconds since the epoch. 0 for never.",
}

UNIT_PROPERTIES = "ActiveState,UnitFileState,NRestarts,ActiveEnterTimestampMonotonic"
STABLE_SECONDS = 5


def output(*command: str) -> str:
    """The output of a program, also if it fails."""
    return subprocess.run(command, capture_output=True, text=True, check=False, timeout=30).stdout


def certificates(state: str) -> Iterator[tuple[str, float]]:
    """Expiry of each certificate and CA bundle that the collection installed. Unreadable ones are left out."""
    try:
        with open(os.path.join(state, "certificates.json"), encoding="utf-8") as file:
            record = json.load(file)
    except FileNotFoundError:
        return
    for path in sorted([*record["certificates"], *record["trust"]]):
        _name, _equals, end = output("openssl", "x509", "-noout", "-enddate", "-in", path).strip().partition("=")
        if end:
            yield path, float(ssl.cert_time_to_seconds(end))


def components(state: str) -> Iterator[tuple[str, float]]:
    """For each component that the collection installed, whether it is active."""
    names = sorted(name[:-5] for name in os.listdir(os.path.join(state, "components")) if name.endswith(".json"))
    shown = (
        output("systemctl", "show", f"--property={UNIT_PROPERTIES}", *(f"{name}.service" for name in names))
        if names
        else ""
    )
    for name, lines in zip(names, shown.strip().split("\n\n")):
        states = dict(line.split("=", 1) for line in lines.splitlines())
        yield name, float(is_up(states))


def is_up(states: dict[str, str]) -> bool:
    # A timer starts a static unit, such as etcd-snapshot. It is inactive most of the time.
    if states["UnitFileState"] == "static":
        return states["ActiveState"] != "failed"
    # A unit in a crash loop is active for a moment after each start, which would end its alert.
    age = time.monotonic() - int(states["ActiveEnterTimestampMonotonic"]) / 1e6
    has_just_crashed = int(states["NRestarts"]) > 0 and age < STABLE_SECONDS
    return states["ActiveState"] == "active" and not has_just_crashed


def snapshots(folder: str) -> Iterator[float]:
    """When each snapshot was saved."""
    if os.path.isdir(folder):
        yield from (
            os.path.getmtime(os.path.join(folder, name)) for name in os.listdir(folder) if SNAPSHOT.fullmatch(name)
        )


def documents(state: str) -> Iterator[Mapping[str, Mapping[str, Any]]]:
    """The records of the cluster, if this host has them."""
    with (
        contextlib.suppress(FileNotFoundError, ValueError),
        open(os.path.join(state, "records.json"), encoding="utf-8") as file,
    ):
        yield json.load(file)


def render(metrics: Mapping[str, Iterable[tuple[str, float]]]) -> str:
    """The text format of Prometheus. Each value has its label, or an empty text."""
    lines = []
    for name, values in metrics.items():
        lines += [f"# HELP {name} {HELP[name]}", f"# TYPE {name} gauge"]
        lines += [f"{name}{{{label}}} {value:.0f}" if label else f"{name} {value:.0f}" for label, value in values]
    return "\n".join(lines) + "\n"


def main() -> None:
    state, folder = sys.argv[1:]
    records = list(documents(state))
    backups, drills = (
        [one["backup"] for one in records if one["backup"]["time"]],
        [one.get("drill", {}) for one in records],
    )
    text = render(
        {
            "quorate_backup_has_keys": [("", backup["keys"]) for backup in backups],
            "quorate_backup_time_seconds": [("", backup["time"]) for backup in backups],
            "quorate_certificate_not_after_seconds": [(f'path="{path}"', end) for path, end in certificates(state)],
            "quorate_component_active": [(f'name="{name}"', active) for name, active in components(state)],
            "quorate_drill_begin_time_seconds": [("", drill.get("begun", 0)) for drill in drills],
            "quorate_drill_pass_time_seconds": [("", drill.get("time", 0)) for drill in drills],
            "quorate_etcd_snapshot_time_seconds": [("", newest) for newest in sorted(snapshots(folder))[-1:]],
            "quorate_volume_backup_time_seconds": [
                (f'claim="{claim}"', saved) for backup in backups for claim, saved in backup.get("volumes", {}).items()
            ],
        }
    )
    os.umask(0o022)
    directory = os.path.join(state, "metrics")
    os.makedirs(directory, exist_ok=True)
    # The collector reads only files that end with .prom, so it never sees a part of one.
    new = os.path.join(directory, "quorate.new")
    with open(new, "w", encoding="utf-8") as file:
        file.write(text)
    os.replace(new, os.path.join(directory, "quorate.prom"))


if __name__ == "__main__":
    main()
