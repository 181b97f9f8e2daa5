# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs Helm on the control node, without the user's cluster, plugins and repositories."""

from __future__ import annotations

import contextlib
import functools
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

from ..._common._run_files import _run_folder
from ._row import ChartError, resolve_path

MIN_VERSION = (4, 2)
COMMAND_SECONDS = 600.0
"""The time for a call that waits for no object."""
PROGRESS_SECONDS = 15.0

_LOGIN_VARIABLES = ("HELM_CONFIG_HOME", "HELM_REGISTRY_CONFIG")
# This program kills Helm when its own input ends, which happens if the task is killed. A Helm that went on would race
# with the next run.
_WATCHDOG = "import os, shutil, sys; sys.stdin.read(); shutil.rmtree(sys.argv[2], True); os.killpg(int(sys.argv[1]), 9)"


class HelmError(Exception):
    """What Helm has printed. It may quote values."""


def build_environment(inherited: Mapping[str, str], directory: Path) -> dict[str, str]:
    """Build the environment of Helm.

    Of the user's settings for Helm and Kubernetes, only the logins to registries are kept.
    """
    kept = {
        name: value
        for name, value in inherited.items()
        if name in _LOGIN_VARIABLES or not name.startswith(("HELM_", "KUBE"))
    }
    private_files = {
        "KUBECONFIG": "kubeconfig",
        "KUBECACHEDIR": "kube",
        "HELM_CACHE_HOME": "cache",
        "HELM_DATA_HOME": "data",
        "HELM_REPOSITORY_CONFIG": "repositories.yaml",
    }
    return kept | {name: str(directory / file) for name, file in private_files.items()}


def is_supported(version: str) -> bool:
    """Return whether a version of Helm is new enough, and has the major version whose Secrets this package can edit."""
    match = re.match(r"v?(\d+)\.(\d+)", version)
    if not match:
        return False
    return int(match[1]) == MIN_VERSION[0] and int(match[2]) >= MIN_VERSION[1]


class Helm:
    """The Helm binary, and a private directory for its files."""

    def __init__(self, binary: str, directory: Path) -> None:
        self._binary = binary
        self.directory = directory
        self.environment = build_environment(os.environ, directory)
        self._parent_pid = os.getppid()
        self.warnings: list[str] = []
        """What the API server has warned Helm of. It may quote values."""

    def require(self) -> str:
        """Return the path of the binary, if it has a supported version."""
        return self._path

    @functools.cached_property
    def _path(self) -> str:
        needed = f"Charts need Helm {MIN_VERSION[0]} on the control node, at least {MIN_VERSION[0]}.{MIN_VERSION[1]}"
        remedy = "Install it, or set addons_helm to its path."
        path = shutil.which(self._binary)
        if not path:
            raise ChartError(f"{needed}, but {self._binary} was not found. {remedy}")
        path = os.path.abspath(path)
        try:
            version = self._run(path, ["version", "--template={{.Version}}"]).strip()
        except (HelmError, OSError) as error:
            raise ChartError(f"{needed}, but {path} does not run: {error}. {remedy}") from None
        if not is_supported(version):
            raise ChartError(f"{needed}, but {path} is {version[:40] or 'something else'}. {remedy}")
        return path

    def run(
        self,
        arguments: Sequence[str],
        *,
        stdin: bytes = b"",
        seconds: float = COMMAND_SECONDS,
        progress: Callable[[float], None] | None = None,
    ) -> str:
        """Run a command, and return its output. Secrets belong into C(stdin). C(progress) gets the seconds so far."""
        return self._run(self._path, arguments, stdin=stdin, seconds=seconds, progress=progress)

    def _run(
        self,
        path: str,
        arguments: Sequence[str],
        *,
        stdin: bytes = b"",
        seconds: float = COMMAND_SECONDS,
        progress: Callable[[float], None] | None = None,
    ) -> str:
        self._end_if_orphaned()
        began = time.monotonic()
        last_progress = began
        with ThreadPoolExecutor(1) as thread, self._start_process(path, arguments) as process:
            future = thread.submit(process.communicate, stdin)
            while not wait([future], timeout=0.5).done:
                self._end_if_orphaned()
                now = time.monotonic()
                if now - began > seconds:
                    raise HelmError(f"helm {arguments[0]} did not end within {seconds:g} s")
                if progress and now - last_progress >= PROGRESS_SECONDS:
                    last_progress = now
                    progress(now - began)
            stdout, stderr = future.result()
        output = stdout.decode("utf-8", "replace")
        errors = stderr.decode("utf-8", "replace")
        self.warnings += _extract_warnings(errors)
        if process.returncode:
            reason = _extract_error(arguments[0], output=output, errors=errors)
            raise HelmError(reason or f"helm {arguments[0]} ended with the code {process.returncode}")
        return output

    def _end_if_orphaned(self) -> None:
        """Exit if Ansible is gone.

        The process of a task survives a kill of Ansible. It must neither go on nor roll back.
        """
        if os.getppid() != self._parent_pid:
            raise SystemExit(1)

    @contextlib.contextmanager
    def _start_process(self, path: str, arguments: Sequence[str]) -> Iterator[subprocess.Popen[bytes]]:
        pipe = subprocess.PIPE
        # The first word is Helm's field manager, which has to be the same on each control node.
        process = subprocess.Popen(
            ["helm", *arguments],
            executable=path,
            env=self.environment,
            stdin=pipe,
            stdout=pipe,
            stderr=pipe,
            start_new_session=True,
        )
        command = [sys.executable, "-ISc", _WATCHDOG, str(process.pid), str(self.directory)]
        with subprocess.Popen(command, stdin=pipe, stderr=subprocess.DEVNULL, start_new_session=True) as watchdog:
            try:
                yield process
            finally:
                if process.returncode is None:
                    with contextlib.suppress(ProcessLookupError):
                        os.killpg(process.pid, signal.SIGKILL)
                watchdog.kill()


def _extract_warnings(errors: str) -> list[str]:
    quoted = re.findall(r'"Warning: ((?:[^"\\\n]|\\.)*)"', errors)
    return [re.sub(r'\\(["\\])', r"\1", text) for text in quoted]


def _extract_error(command: str, *, output: str, errors: str) -> str:
    if command == "repo":
        # This command prints the cause among its progress, after a tab.
        cause = " ".join(re.findall(r"(?m)^\t(.*)", output))
        if cause:
            return cause
    # Warnings come before the error, and advice about a flag after it.
    after_warnings = re.split(r"(?m)^Error: ", errors, maxsplit=1)[-1]
    return after_warnings.partition("\nUse --debug")[0].strip()


@contextlib.contextmanager
def open_helm(binary: str, *, directory: str) -> Iterator[Helm]:
    """Provide Helm with a temporary directory.

    Helm is not looked for until it is needed. A relative path begins at C(directory).
    """
    with tempfile.TemporaryDirectory(prefix="helm-", dir=_run_folder.path("helm").parent) as private_directory:
        if os.sep in binary:
            binary = resolve_path(binary, directory)
        yield Helm(binary, Path(private_directory))
