"""Test a rendering with real binaries. The control plane runs on the loopback address. kubelet and kube-proxy only read their settings."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import json
import re
import socket
import subprocess
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from tests.cluster.api import Api, connect
from tests.new_version.rendering import Host, Rendering

TIMEOUT = 180
# In the order of their start, each with the path that answers when it is ready. The API server is ready only if etcd is.
CONTROL_PLANE = {
    "etcd": "",
    "etcd-events": "",
    "kube-apiserver": "/readyz",
    "kube-controller-manager": "/healthz",
    "kube-scheduler": "/healthz",
}
DEFAULT_PORTS = {"kube-apiserver": 6443, "kube-controller-manager": 10257, "kube-scheduler": 10259}
# kubelet has no dry run. It looks up its cipher suites after it has validated all else, and before it touches the machine.
LAST_CIPHER_SUITE = "END_OF_THE_TRIAL"
# Components go on without a field that they do not know.
IGNORED_SETTING = re.compile(r"lenient decoding|unknown field")
DEPRECATION = re.compile(r"Flag --\S+ has been deprecated|Setting (GA|deprecated) feature gate")


@dataclasses.dataclass(frozen=True, order=True)
class Finding:
    """What a binary refuses or ignores. If it is no error, it is a deprecation."""

    place: str
    text: str
    is_error: bool = True


class Trial:
    """Runs binaries with the files of a rendering, which it moves into a folder.

    Args:
        binaries: the directory of the packages kubernetes and etcd.
    """

    def __init__(self, rendering: Rendering, *, binaries: Mapping[str, Path], folder: Path) -> None:
        self._rendering, self._binaries, self._folder = rendering, binaries, folder
        self._ports: dict[tuple[str, int], int] = collections.defaultdict(_free_port)

    def findings(self) -> list[Finding]:
        hosts = {"master-node": self._rendering.master, **self._rendering.workers}
        nodes = [one for name, host in hosts.items() for one in self.node(name, host)]
        return sorted({*nodes, *self.control_plane()})

    def node(self, name: str, host: Host) -> Iterator[Finding]:
        root = self._write(name, host, only=re.compile(r"/etc/kubernetes/(kubelet|kube-proxy)/config\.yaml"))
        config = root / "etc/kubernetes/kubelet/config.yaml"
        settings = yaml.safe_load(config.read_text(encoding="utf-8"))
        config.write_text(
            yaml.safe_dump({**settings, "tlsCipherSuites": [*settings["tlsCipherSuites"], LAST_CIPHER_SUITE]}),
            encoding="utf-8",
        )
        kubelet = _run(self._command("kubelet", host, root))
        stop = f"Cipher suite {LAST_CIPHER_SUITE} not supported"
        yield from _in_output("kubelet", kubelet.stdout, failed=stop not in kubelet.stdout)
        proxy = _run([*self._command("kube-proxy", host, root), f"--write-config-to={root}/kube-proxy.yaml"])
        yield from _in_output("kube-proxy", proxy.stdout, failed=proxy.returncode != 0)

    def control_plane(self) -> Iterator[Finding]:
        master = self._rendering.master
        root = self._write("master", master, only=re.compile(r"/etc/(kubernetes|etcd[^/]*)/.*"))
        admin = connect(self._rendering.kubeconfig)
        running: dict[str, subprocess.Popen[bytes]] = {}
        failed = ""
        with contextlib.ExitStack() as stack:
            for unit, path in CONTROL_PLANE.items():
                command = self._command(unit, master, root)
                if path:
                    command += ["--bind-address=127.0.0.1", f"--secure-port={self._port(unit)}"]
                running[unit] = stack.enter_context(_process(command, log=root / f"{unit}.log"))
                if path and not _is_ready(admin.at_server(self._url(unit)), path, running=running):
                    failed = next((name for name, process in running.items() if process.poll() is not None), unit)
                    break
            else:
                yield from self._api(admin.at_server(self._url("kube-apiserver")))
            for unit in running:
                yield from _in_output(
                    unit, (root / f"{unit}.log").read_text(encoding="utf-8", errors="replace"), failed=unit == failed
                )

    def _api(self, api: Api) -> Iterator[Finding]:
        for version in self._rendering.api_versions:
            if api.request(f"/apis/{version}").status != 200:
                yield Finding("API", f"{version} is not served")
        objects = self._rendering.objects
        yield from self._apply([one for one in objects if one["kind"] == "Namespace"])
        yield from self._apply(objects, "--dry-run=server")

    def _apply(self, objects: list[dict[str, Any]], *options: str) -> Iterator[Finding]:
        if not objects:
            return
        kubectl = [
            str(self._binaries["kubernetes"] / "kubectl"),
            f"--kubeconfig={self._rendering.kubeconfig}",
            f"--cache-dir={self._folder}",
        ]
        apply = [
            "apply",
            f"--server={self._url('kube-apiserver')}",
            "--server-side",
            "--force-conflicts",
            "--validate=strict",
            "--filename=-",
        ]
        done = _run([*kubectl, *apply, *options], stdin="\n".join(map(json.dumps, objects)))
        lines = [line for line in done.stdout.splitlines() if "serverside-applied" not in line]
        yield from (
            Finding("objects", line, is_error=False)
            for line in lines
            if line.startswith("Warning") and "deprecated" in line
        )
        if done.returncode:
            yield Finding("objects", "\n".join(line for line in lines if not line.startswith("Warning")))

    def _port(self, unit: str) -> int:
        return self._ports["127.0.0.1", DEFAULT_PORTS[unit]]

    def _url(self, unit: str) -> str:
        return f"https://127.0.0.1:{self._port(unit)}"

    def _moved(self, text: str, host: Host, root: Path) -> str:
        """A text with its paths below the root, and with free ports of the loopback address."""
        text = re.sub(r"(?<![\w/])/(etc|run|var)/", rf"{root}/\1/", text)
        endpoint = rf"(127\.0\.0\.1|{re.escape(host.address)}):(\d+)"
        return re.sub(endpoint, lambda found: f"127.0.0.1:{self._ports[found[1], int(found[2])]}", text)

    def _write(self, name: str, host: Host, *, only: re.Pattern[str]) -> Path:
        root = self._folder / name
        for path in filter(only.fullmatch, host.files):
            (target := root / path.lstrip("/")).parent.mkdir(parents=True, exist_ok=True)
            target.write_text(
                host.files[path] if "-----BEGIN" in host.files[path] else self._moved(host.files[path], host, root),
                encoding="utf-8",
            )
        return root

    def _command(self, unit: str, host: Host, root: Path) -> list[str]:
        (file,) = (one.file for one in _component_table.iter_components() if one.name == unit)
        program = self._binaries[_component_table.get_component_packages()[unit]] / file
        return [str(program), *(self._moved(argument, host, root) for argument in host.arguments(unit))]


def _in_output(unit: str, output: str, *, failed: bool) -> Iterator[Finding]:
    lines = [re.sub(r"^[IWEF]\d{4} .*?\] ", "", line) for line in output.splitlines() if line.strip()]
    yield from (Finding(unit, line, is_error=False) for line in lines if DEPRECATION.search(line))
    yield from (Finding(unit, line) for line in lines if IGNORED_SETTING.search(line))
    if failed:
        # The usage may come before or after the error.
        errors = [
            line
            for line in lines
            if re.match(r'Error: |flag provided but|invalid value|panic: |"command failed"|.*"level":"fatal"', line)
        ]
        yield Finding(unit, "\n".join(errors or ["it does not become ready. Its output ends with:", *lines[-5:]]))


def _run(command: list[str], *, stdin: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command,
        input=stdin,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env={},
        timeout=TIMEOUT,
        check=False,
    )


@contextlib.contextmanager
def _process(command: list[str], *, log: Path) -> Iterator[subprocess.Popen[bytes]]:
    with (
        log.open("wb") as output,
        subprocess.Popen(command, stdout=output, stderr=output, cwd=log.parent, env={}) as process,
    ):
        try:
            yield process
        finally:
            process.kill()


def _is_ready(api: Api, path: str, *, running: Mapping[str, subprocess.Popen[bytes]]) -> bool:
    end = time.monotonic() + TIMEOUT
    while time.monotonic() < end and all(process.poll() is None for process in running.values()):
        with contextlib.suppress(OSError):
            if api.request(path).status == 200:
                return True
        time.sleep(0.5)
    return False


def _free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])
