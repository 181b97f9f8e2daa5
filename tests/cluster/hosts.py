"""Run commands and scripts on hosts, and compare the state of hosts."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, TypeVar

from testinfra.host import Host

# Imported as `plugins`, because only pytest makes `ansible_collections.quorate.kubernetes` importable.
from plugins.module_utils import _component_table

T = TypeVar("T")
K = TypeVar("K")

SCRIPTS = Path(__file__).parent / "on_host"


def run_parallel(function: Callable[[K], T], items: Iterable[K], *, max_workers: int = 8) -> dict[K, T]:
    """Call a function for each item in parallel, and return the results by item. Raises the first exception."""
    keys = list(items)
    with ThreadPoolExecutor(max_workers=max_workers) as pool:
        return dict(zip(keys, pool.map(function, keys)))


def run_script(host: Host, script: str, *arguments: str) -> Any:
    """Run a script of on_host/ on a host, and return the JSON that it prints."""
    text = (SCRIPTS / f"{script}.py").read_text(encoding="utf-8")
    done = host.run("python3 -c %s" + " %s" * len(arguments), text, *arguments)
    assert done.rc == 0, f"{script}: {done.stderr}"
    return json.loads(done.stdout)


def run_command(host: Host, command: str, *arguments: str) -> str:
    """Run a command on a host, which has to succeed, and return its output."""
    done = host.run(command, *arguments)
    assert done.rc == 0, f"{command}: {done.stderr or done.stdout}"
    return done.stdout_bytes.decode("utf-8", "replace")


def service_properties(host: Host) -> Mapping[str, Mapping[str, str]]:
    """Properties of the cluster's systemd services on a host, by unit name. They change when a service is restarted."""
    unit_names = " ".join(
        f"{name}.service"
        for name in (
            *(component.name for component in _component_table.iter_components()),
            "kubernetes-*",
            "container-images",
        )
    )
    properties = "Id,ActiveState,SubState,MainPID,ExecMainStartTimestampMonotonic,NRestarts"
    existing = f"systemctl list-units --all --plain --no-legend {unit_names} | cut -d' ' -f1"
    text = run_command(host, f"systemctl show --property={properties} -- $({existing})")
    # Without a name, on a host that has none of them, systemctl shows the properties of systemd itself.
    shown_units = [
        dict(line.split("=", 1) for line in block.splitlines())
        for block in text.strip().split("\n\n")
        if "Id=" in block
    ]
    return {unit["Id"]: unit for unit in shown_units}


def start_times(host: Host) -> dict[str, str]:
    """The start time of each of these services, in microseconds. All lab hosts share this monotonic clock."""
    return {
        name.removesuffix(".service"): unit["ExecMainStartTimestampMonotonic"]
        for name, unit in service_properties(host).items()
    }


def count_starts(host: Host, unit: str, since: float) -> int:
    """How often systemd has started a service since a time (seconds since the epoch), according to the journal."""
    start_finished_message = "MESSAGE_ID=39f53479d3a045ac8e11786248231fbf"
    text = run_command(
        host,
        "journalctl --quiet --no-pager --output=cat --since=@%s UNIT=%s %s",
        str(int(since)),
        unit,
        start_finished_message,
    )
    return len(text.splitlines())


# Folders that the playbooks write to. Everything else is data, which changes without a run.
MANAGED_FOLDERS = ("/etc", "/opt", "/usr/local")
UNSENT_LOGS = "/var/lib/quorate/logs/"


def managed_state(host: Host) -> dict[str, Any]:
    """All files that a run could change, and the properties of the services."""
    files = {
        path: entry
        for path, entry in run_script(host, "files", *MANAGED_FOLDERS, "/var/lib/quorate").items()
        if entry["kind"] == "file" and not path.startswith(UNSENT_LOGS)
    }
    return {**files, **service_properties(host)}


def changed_items(before: Mapping[str, Any], after: Mapping[str, Any]) -> set[tuple[str, str]]:
    """Host and name of each item that differs between two states of all hosts."""
    return {
        (name, item)
        for name in before
        for item in {*before[name], *after[name]}
        if before[name].get(item) != after[name].get(item)
    }


# Files that the package manager and systemd write.
SYSTEM_FILES = (
    "/etc/passwd",
    "/etc/shadow",
    "/etc/group",
    "/etc/gshadow",
    "/etc/subuid",
    "/etc/subgid",
    "/etc/.pwd.lock",
    "/etc/ld.so.cache",
)


def created_files(host: Host, before: Mapping[str, Any]) -> list[str]:
    """Files that the playbooks have created on a host, compared with its state before the first run."""
    found = {path for path, entry in run_script(host, "files", *MANAGED_FOLDERS).items() if entry["kind"] == "file"}
    return sorted(
        path for path in found - set(before["files"]) if not path.startswith(SYSTEM_FILES) and ".backup-" not in path
    )


def missing_in_preview(paths: Iterable[str], preview: str) -> list[str]:
    """Files that the output of check mode does not mention. A key counts as mentioned if its certificate is."""
    return [
        path
        for path in paths
        if path not in preview and not (path.endswith(".key") and f"{path.removesuffix('.key')}.crt" in preview)
    ]


# Folders in which a cluster could leave files. Logs and the state of systemd change without a run.
STATE_FOLDERS = ("/etc", "/opt", "/usr/local", "/root", "/home", "/var/lib")
VOLATILE_FOLDERS = ("/var/lib/systemd/", "/var/lib/containerd/", "/var/lib/apt/", "/var/lib/dpkg/")


def host_state(host: Host) -> dict[str, Any]:
    """Everything that a cluster could leave on a host: files and system state."""
    files = {
        path: entry
        for path, entry in run_script(host, "files", *STATE_FOLDERS).items()
        if not path.startswith(VOLATILE_FOLDERS) and entry["kind"] != "folder"
    }
    return {"files": files, "system": run_script(host, "system_state")}


# Backup copies that useradd and similar tools write.
ACCOUNT_FILE_BACKUPS = {f"/etc/{name}-" for name in ("passwd", "shadow", "group", "gshadow", "subuid", "subgid")} | {
    "/etc/.pwd.lock"
}
# Programs that run because this test is connected over SSH.
TEST_PROGRAMS = {"sshd", "bash", "sh", "dash", "python3.11", "ss", "systemctl"}
CLUSTER_FOLDERS = (
    *(f"/etc/{name}" for name in ("kubernetes", "etcd", "containerd", "cni")),
    *(f"/var/lib/{name}" for name in ("etcd", "etcd-log", "kubelet", "quorate")),
    *(
        "/opt/quorate",
        "/opt/cni",
        "/var/log/kubernetes",
        "/var/log/pods",
        "/var/log/containers",
        "/run/flannel",
        "/run/containerd",
    ),
)


def leftovers(host: Host, before: Mapping[str, Any]) -> dict[str, list[str]]:
    """What a cluster has left on a host, compared with the state before. Empty if nothing is left."""
    after = host_state(host)
    found = {kind: set(after["system"][kind]) - set(before_items) for kind, before_items in before["system"].items()}
    found["programs"] -= TEST_PROGRAMS
    found["files"] = set(after["files"]) - set(before["files"]) - ACCOUNT_FILE_BACKUPS
    found["folders"] = {folder for folder in CLUSTER_FOLDERS if host.file(folder).exists}
    # This folder is a mount point, so the folder itself stays.
    found["images"] = set(run_command(host, "ls -A /var/lib/containerd").split())
    return {kind: sorted(items) for kind, items in found.items() if items}
