# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads what kubeadm has set up on a host. The result may have secrets."""

from __future__ import annotations

import fnmatch
import glob
import json
import os
import platform
import re
import shutil
import socket
import tempfile
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .. import _pem
from .._components._containerd_imports import DROP_INS
from .._host import _files, _host, _network, _processes, _system
from .._kubernetes import _client
from . import _file_observe, _survey_api, _survey_etcd, _survey_model
from ._survey_model import API_SERVER, DIRECTORY, ETCD, MANIFESTS, PKI

MAX_FILE_BYTES = 2**20
START_TOLERANCE_SECONDS = 5
"""The start time of a process is not exact."""

INSTALLER_TRACES = {"collection": f"{_files.STATE_DIRECTORY}/components", "kubespray": f"{DIRECTORY}/ssl/ca.crt"}
LIMITS = ("fs.inotify.max_user_instances", "fs.inotify.max_user_watches")
_IMPORTS = re.compile(r"(?m)^[ \t]*imports\s*=\s*\[[^\]]*\]")
_ASSIGNED_VARIABLE = re.compile(r"""(?:^|[\s"'=])([A-Za-z_]\w*)(?==)""")


def observe(modules: Sequence[str]) -> dict[str, Any]:
    """Observe the host. Stop early if another installer manages it, or if kubelet does not run.

    C(modules) are the kernel modules that the collection needs.
    """
    traces = [name for name, path in INSTALLER_TRACES.items() if os.path.isfile(path) or _files.list_directory(path)]
    kubelet = None if traces else _observe_unit("kubelet", _observe_kubelet)
    if kubelet is None:
        return {"traces": traces}

    public_files = [f"{name}.crt" for name in _survey_model.AUTHORITIES.values()]
    public_files += ["apiserver.crt", _survey_model.TOKEN_PUBLIC_KEY]
    processes = _observe_static_pods()
    answer = {
        "traces": traces,
        "system": _observe_system(modules),
        "kubelet": kubelet,
        "containerd": _observe_unit("containerd", _observe_containerd),
        "manifests": _read_manifests(),
        "processes": processes,
        "public": {name: _read_public_pem(f"{PKI}/{name}") for name in public_files},
        "missing_keys": [name for name in _survey_model.PRIVATE_KEYS if not os.path.isfile(f"{PKI}/{name}")],
    }
    if API_SERVER in processes:
        answer.update(_observe_cluster(processes))
    return answer


def read_keys() -> dict[str, str]:
    """Return the private keys of the cluster by their file names, and the configuration of its encryption."""
    server = _observe_static_pods().get(API_SERVER)
    if server is None:
        raise _host.HostError("its API server does not run")
    private_keys = {name: _read_text(f"{PKI}/{name}") for name in _survey_model.PRIVATE_KEYS}
    return {**private_keys, _survey_model.ENCRYPTION: server["files"].get(_survey_model.ENCRYPTION, "")}


def _read_text(path: str) -> str:
    if not os.path.isfile(path):
        return ""
    content = _files.read_file(path, MAX_FILE_BYTES + 1) or b""
    if len(content) > MAX_FILE_BYTES:
        raise _host.HostError(f"{path} has more than {MAX_FILE_BYTES} bytes")
    return content.decode(errors="replace")


def _read_public_pem(path: str) -> str:
    """Return the certificates and public keys in a file, which may also have a private key."""
    blocks = _pem.find_blocks(_read_text(path), _pem.CERTIFICATE, _pem.PUBLIC_KEY)
    return "".join(f"{block.text}\n" for block in blocks)


def _read_manifests() -> dict[str, str]:
    # kubelet reads every file whose name does not begin with a dot.
    names = [name for name in _files.list_directory(MANIFESTS) if not name.startswith(".")]
    return {name: _read_text(f"{MANIFESTS}/{name}") for name in names}


def _read_sysctl(name: str) -> int:
    path = "/proc/sys/" + name.replace(".", "/")
    return int(_read_text(path) or 0)


def _observe_system(modules: Sequence[str]) -> dict[str, Any]:
    has_modprobe = shutil.which("modprobe", path=_host.SEARCH_PATH) is not None
    can_load_modules = has_modprobe and os.path.isdir(f"/lib/modules/{os.uname().release}")
    return {
        "hostname": socket.gethostname().lower(),
        "addresses": [str(address.ip) for _interface, address in _network.list_ipv4_addresses()],
        "has_swap": len(_read_text("/proc/swaps").splitlines()) > 1,
        "unloadable": list(_system.find_unloadable_modules(modules) if can_load_modules else modules),
        "limits": {name: _read_sysctl(name) for name in LIMITS},
        "resolver": _system.find_resolver()["path"],
        "glibc": platform.libc_ver()[1],
        "cni": _system.find_cni_configuration(),
        "file_uses": list(_file_observe.find_in_host_files()),
        "has_proxy_drop_in": os.path.isfile(_survey_model.PROXY_DROP_IN),
    }


def _observe_unit(name: str, details: Callable[[int, Mapping[str, str]], dict[str, Any]]) -> dict[str, Any] | None:
    """Observe a service, or return None if it does not run. C(details) adds more, from its PID and flags."""
    names = "MainPID,KillMode,Environment,EnvironmentFiles,DropInPaths,LimitNOFILESoft"
    output = _host.run(["systemctl", "show", f"--property={names}", f"{name}.service"]).out
    properties = dict(re.findall(r"(?m)^(\w+)=(.*)$", output))
    pid = int(properties.get("MainPID", 0))
    if not pid:
        return None

    arguments = _processes.read_arguments(pid)[1:]
    environment = _processes.read_environment(pid)
    # This property has one line for each file.
    environment_files = re.findall(r"(?m)^EnvironmentFiles=(\S+)", output)
    lost_variables = _find_lost_variables(properties, environment_files)
    proxy_variables = ("http_proxy", "https_proxy", "no_proxy")
    return {
        "arguments": arguments,
        "kill_mode": properties.get("KillMode", ""),
        "open_files": properties.get("LimitNOFILESoft", ""),
        "lost_environment": sorted(lost_variables.intersection(environment)),
        "proxy": {key.lower(): value for key, value in environment.items() if key.lower() in proxy_variables},
        **details(pid, _survey_model.parse_last_values(arguments)),
    }


def _find_lost_variables(properties: Mapping[str, str], environment_files: Sequence[str]) -> set[str]:
    """Return the environment variables that a unit would lose. An adoption keeps only drop-ins without ExecStart."""
    variables = set(_ASSIGNED_VARIABLE.findall(properties.get("Environment", "")))
    for path in environment_files:
        variables.update(_ASSIGNED_VARIABLE.findall(_read_text(path)))
    for path in properties.get("DropInPaths", "").split():
        drop_in = _read_text(path)
        if not re.search(r"(?m)^\s*ExecStart\s*=", drop_in):
            variables.difference_update(_ASSIGNED_VARIABLE.findall(drop_in))
    return variables


def _is_newer_than_process(path: str, pid: int) -> bool:
    if not os.path.isfile(path):
        return False
    started = _processes.read_start_time(pid) or 0
    return os.path.getmtime(path) > started + START_TOLERANCE_SECONDS


def _observe_kubelet(pid: int, flags: Mapping[str, str]) -> dict[str, Any]:
    path = flags.get("config", "")
    config = _read_text(path)
    certificate = flags.get("tls-cert-file")
    if not certificate:
        certificate = "".join(re.findall(r"""(?m)^tlsCertFile: *["']?([^\s"']*)""", config))
    if not certificate:
        directory = flags.get("cert-dir", "/var/lib/kubelet/pki")
        certificate = f"{directory}/kubelet-server-current.pem"
    return {
        "config": config,
        "is_outdated": _is_newer_than_process(path, pid),
        "serving": _read_public_pem(certificate),
    }


def _observe_containerd(pid: int, flags: Mapping[str, str]) -> dict[str, Any]:
    """Ask the running binary for its configuration. A package may have replaced the file on disk."""
    binary = f"/proc/{pid}/exe"
    path = flags.get("config") or flags.get("c") or "/etc/containerd/config.toml"
    drop_ins = sorted(glob.glob(DROP_INS))
    imports = _list_imports(path)
    answer = {
        "config": _dump_config(binary, path, name=path),
        "default": _host.run([binary, "config", "default"]).out,
        "is_outdated": any(_is_newer_than_process(file, pid) for file in (path, *imports)),
    }
    if drop_ins:
        others = [file for file in imports if not fnmatch.fnmatch(file, DROP_INS)]
        answer["without_drop_ins"] = _dump_with_imports(binary, path, others)
        answer["with_drop_ins"] = _dump_with_imports(binary, path, others + drop_ins)
    return answer


def _list_imports(path: str) -> list[str]:
    """Return the files that a configuration of containerd imports. Hosts have no parser for TOML."""
    setting = re.sub(r"#.*", "", "".join(_IMPORTS.findall(_read_text(path))))
    files = []
    for pattern in re.findall(r"""["']([^"']+)["']""", setting):
        files += sorted(glob.glob(os.path.normpath(os.path.join(os.path.dirname(path), pattern))))
    return [file for file in files if file != path]


def _dump_with_imports(binary: str, path: str, imports: Sequence[str]) -> str:
    """Return the settings that containerd would have with these imports. The edited file never reaches a disk."""
    with tempfile.TemporaryFile("w", encoding="utf-8", dir="/run") as file:
        file.write(f"imports = {json.dumps(imports)}\n" + _IMPORTS.sub("", _read_text(path)))
        file.flush()
        return _dump_config(binary, f"/proc/{os.getpid()}/fd/{file.fileno()}", name=f"{path} with {DROP_INS}")


def _dump_config(binary: str, path: str, *, name: str) -> str:
    # An error may quote the file, which may have passwords.
    dump = _host.run([binary, "--config", path, "config", "dump"], check=False)
    if dump.code:
        raise _host.HostError(f"containerd cannot read {name}. The command containerd config dump shows why")
    return dump.out


def _observe_static_pods() -> dict[str, dict[str, Any]]:
    """Return the arguments of each running static pod, and the content of the files that its flags name."""
    command_lines = {pid: _processes.read_arguments(pid) for pid in _processes.list_pids()}
    pods = {}
    for name in _survey_model.STATIC_PODS:
        pid = _find_static_pod_pid(name, command_lines)
        if pid is None:
            continue
        arguments = command_lines[pid][1:]
        flags = _survey_model.parse_last_values(arguments)
        files = {}
        for flag in _survey_model.FILE_FLAGS.get(name, ()):
            if flags.get(flag):
                files[flag] = _read_text(f"/proc/{pid}/root/{flags[flag]}")
        pods[name] = {"arguments": arguments, "files": files}
    return pods


def _find_static_pod_pid(name: str, command_lines: Mapping[int, Sequence[str]]) -> int | None:
    """Return the process that has the most arguments of the manifest. Other pods may run the same binary."""
    manifest = _read_text(f"{MANIFESTS}/{name}.yaml")
    candidates = []
    for pid, command_line in command_lines.items():
        if command_line and os.path.basename(command_line[0]) == name:
            matches = sum(argument in manifest for argument in command_line)
            candidates.append((matches, pid))
    if not manifest or not candidates:
        return None
    _matches, pid = max(candidates)
    return pid


def _observe_cluster(processes: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    flags = _survey_model.parse_last_values(processes[API_SERVER]["arguments"])
    # The certificate of kubeadm is not valid for 127.0.0.1.
    address = flags.get("advertise-address") or socket.gethostname()
    if ":" in address:
        address = f"[{address}]"
    port = flags.get("secure-port", 6443)
    api = _try_observe(_survey_api.observe, f"https://{address}:{port}")
    etcd = None
    if ETCD in processes:
        etcd = _try_observe(_survey_etcd.observe, flags.get("etcd-prefix", "/registry"))
    return {"api": api, "etcd": etcd}


def _try_observe(observer: Callable[[str], dict[str, Any]], argument: str) -> dict[str, Any]:
    """Return the observation, or its error for the report of the survey."""
    try:
        return observer(argument)
    except (_host.HostError, _client.KubernetesError, OSError) as error:
        return {"error": str(error)}
