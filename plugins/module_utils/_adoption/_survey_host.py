# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads what kubeadm has set up on a host. The result may have secrets."""

from __future__ import annotations

import os
import platform
import re
import shutil
import socket
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import (
    _survey_api,
    _survey_etcd,
    _survey_model,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import (
    API_SERVER,
    DIRECTORY,
    ETCD,
    MANIFESTS,
    PKI,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import (
    _files,
    _host,
    _network,
    _processes,
    _system,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client

LARGEST_FILE = 2**20
START_SECONDS = 5
"""The start time of a process is not exact."""

TRACES = {"collection": f"{_files.STATE_DIRECTORY}/components", "kubespray": f"{DIRECTORY}/ssl/ca.crt"}
LIMITS = ("fs.inotify.max_user_instances", "fs.inotify.max_user_watches")
_PUBLIC = re.compile(r"-----BEGIN (?:CERTIFICATE|PUBLIC KEY)-----[^-]+-----END [A-Z ]+-----\n?")
_ASSIGNED = re.compile(r"""(?:^|[\s"'=])([A-Za-z_]\w*)(?==)""")


def observe(modules: Sequence[str]) -> dict[str, Any]:
    traces = [name for name, path in TRACES.items() if os.path.isfile(path) or _files.names_in(path)]
    kubelet = None if traces else _unit("kubelet", _kubelet)
    if kubelet is None:
        return {"traces": traces}
    public = [
        *(f"{name}.crt" for name in _survey_model.AUTHORITIES.values()),
        "apiserver.crt",
        _survey_model.TOKEN_PUBLIC_KEY,
    ]
    processes = _static_processes()
    return {
        "traces": traces,
        "system": _machine(modules),
        "kubelet": kubelet,
        "containerd": _unit("containerd", _containerd),
        # kubelet reads every file whose name does not begin with a dot.
        "manifests": {
            name: _text(f"{MANIFESTS}/{name}") for name in _files.names_in(MANIFESTS) if not name.startswith(".")
        },
        "processes": processes,
        "public": {name: "".join(_PUBLIC.findall(_text(f"{PKI}/{name}"))) for name in public},
        "missing_keys": [name for name in _survey_model.PRIVATE_KEYS if not os.path.isfile(f"{PKI}/{name}")],
        **(_cluster(processes) if API_SERVER in processes else {}),
    }


def keys() -> dict[str, str]:
    """The private keys of the cluster by their file names, and the configuration of its encryption."""
    server = _static_processes().get(API_SERVER)
    if server is None:
        raise _host.HostError("its API server does not run")
    found = {name: _text(f"{PKI}/{name}") for name in _survey_model.PRIVATE_KEYS}
    return {**found, _survey_model.ENCRYPTION: server["files"].get(_survey_model.ENCRYPTION, "")}


def _text(path: str) -> str:
    content = (_files.read_file(path, LARGEST_FILE + 1) if os.path.isfile(path) else None) or b""
    if len(content) > LARGEST_FILE:
        raise _host.HostError(f"{path} has more than {LARGEST_FILE} bytes")
    return content.decode(errors="replace")


def _machine(modules: Sequence[str]) -> dict[str, Any]:
    loads = shutil.which("modprobe", path=_host.SEARCH_PATH) and os.path.isdir(f"/lib/modules/{os.uname().release}")
    return {
        "hostname": socket.gethostname().lower(),
        "addresses": [str(address.ip) for _interface, address in _network.addresses()],
        "has_swap": len(_text("/proc/swaps").splitlines()) > 1,
        "unloadable": list(_system.unloadable(modules) if loads else modules),
        "limits": {name: int(_text(f"/proc/sys/{name.replace('.', '/')}") or 0) for name in LIMITS},
        "resolver": _system.resolver()["path"],
        "glibc": platform.libc_ver()[1],
        "cni": _system.first_cni_configuration(),
    }


def _unit(name: str, details: Callable[[int, Mapping[str, str]], dict[str, Any]]) -> dict[str, Any] | None:
    """None if the unit does not run."""
    properties = "MainPID,KillMode,Environment,EnvironmentFiles,DropInPaths,LimitNOFILESoft"
    shown = _host.run(["systemctl", "show", f"--property={properties}", f"{name}.service"]).out
    values = dict(re.findall(r"(?m)^(\w+)=(.*)$", shown))
    if not (pid := int(values.get("MainPID", 0))):
        return None
    arguments, environment = _processes.arguments(pid)[1:], _processes.environment(pid)
    assigned = "\n".join(
        [values.get("Environment", ""), *map(_text, re.findall(r"(?m)^EnvironmentFiles=(\S+)", shown))]
    )
    staying = "\n".join(
        text
        for text in map(_text, values.get("DropInPaths", "").split())
        if not re.search(r"(?m)^\s*ExecStart\s*=", text)
    )
    lost = set(_ASSIGNED.findall(assigned)).intersection(environment).difference(_ASSIGNED.findall(staying))
    return {
        "arguments": arguments,
        "kill_mode": values.get("KillMode", ""),
        "open_files": values.get("LimitNOFILESoft", ""),
        "lost_environment": sorted(lost),
        "proxy": {
            key.lower(): value
            for key, value in environment.items()
            if key.lower() in ("http_proxy", "https_proxy", "no_proxy")
        },
        **details(pid, _survey_model.last_values(arguments)),
    }


def _is_newer(path: str, pid: int) -> bool:
    return os.path.isfile(path) and os.path.getmtime(path) > (_processes.started(pid) or 0) + START_SECONDS


def _kubelet(pid: int, flags: Mapping[str, str]) -> dict[str, Any]:
    path = flags.get("config", "")
    config = _text(path)
    named = flags.get("tls-cert-file") or "".join(re.findall(r"""(?m)^tlsCertFile: *["']?([^\s"']*)""", config))
    serving = named or f"{flags.get('cert-dir', '/var/lib/kubelet/pki')}/kubelet-server-current.pem"
    return {"config": config, "is_outdated": _is_newer(path, pid), "serving": "".join(_PUBLIC.findall(_text(serving)))}


def _containerd(pid: int, flags: Mapping[str, str]) -> dict[str, Any]:
    """Asks the binary that runs. A package may have replaced its file."""
    program, path = f"/proc/{pid}/exe", flags.get("config") or flags.get("c") or "/etc/containerd/config.toml"
    # An error may quote the file, which may have passwords.
    dump = _host.run([program, "--config", path, "config", "dump"], check=False)
    if dump.code:
        raise _host.HostError(f"containerd cannot read {path}. The command containerd config dump shows why")
    return {
        "config": dump.out,
        "default": _host.run([program, "config", "default"]).out,
        "is_outdated": _is_newer(path, pid),
    }


def _static_processes() -> dict[str, dict[str, Any]]:
    """Other pods may run the same programs, so the process counts that has the most arguments of the manifest."""
    running = {pid: arguments for pid in _processes.every() if (arguments := _processes.arguments(pid))}
    found = {}
    for name in _survey_model.STATIC_PODS:
        manifest = _text(f"{MANIFESTS}/{name}.yaml")
        ranked = [
            (sum(one in manifest for one in own), pid)
            for pid, own in running.items()
            if os.path.basename(own[0]) == name
        ]
        if manifest and ranked:
            pid = max(ranked)[1]
            flags = _survey_model.last_values(running[pid][1:])
            files = {
                flag: _text(f"/proc/{pid}/root/{flags[flag]}")
                for flag in _survey_model.FILE_FLAGS.get(name, ())
                if flags.get(flag)
            }
            found[name] = {"arguments": running[pid][1:], "files": files}
    return found


def _cluster(processes: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    flags = _survey_model.last_values(processes[API_SERVER]["arguments"])
    # The certificate of kubeadm is not valid for 127.0.0.1.
    address = flags.get("advertise-address") or socket.gethostname()
    server = f"https://{f'[{address}]' if ':' in address else address}:{flags.get('secure-port', 6443)}"
    return {
        "api": _attempt(_survey_api.observe, server),
        "etcd": _attempt(_survey_etcd.observe, flags.get("etcd-prefix", "/registry")) if ETCD in processes else None,
    }


def _attempt(ask: Callable[[str], dict[str, Any]], argument: str) -> dict[str, Any]:
    try:
        return ask(argument)
    except (_host.HostError, _client.KubernetesError, OSError) as error:
        return {"error": str(error)}
