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

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import ChartError, path_of

OLDEST = (4, 2)
SECONDS = 600.0
"""The time for a call that waits for no object."""
PROGRESS_SECONDS = 15.0

_LOGINS = ("HELM_CONFIG_HOME", "HELM_REGISTRY_CONFIG")
# Its input ends if the task is killed. A Helm that went on would race with the next run.
_GUARD = "import os, shutil, sys; sys.stdin.read(); shutil.rmtree(sys.argv[2], True); os.killpg(int(sys.argv[1]), 9)"


class HelmError(Exception):
    """What Helm has printed. It may quote values."""


def environment(given: Mapping[str, str], folder: Path) -> dict[str, str]:
    """Of the user's settings for Helm and Kubernetes, only the logins to registries are kept."""
    kept = {name: value for name, value in given.items() if name in _LOGINS or not name.startswith(("HELM_", "KUBE"))}
    own = {
        "KUBECONFIG": "kubeconfig",
        "KUBECACHEDIR": "kube",
        "HELM_CACHE_HOME": "cache",
        "HELM_DATA_HOME": "data",
        "HELM_REPOSITORY_CONFIG": "repositories.yaml",
    }
    return kept | {name: str(folder / file) for name, file in own.items()}


def is_supported(version: str) -> bool:
    found = re.match(r"v?(\d+)\.(\d+)", version)
    return found is not None and OLDEST <= (int(found[1]), int(found[2])) < (OLDEST[0] + 1, 0)


class Helm:
    """The binary, and a private folder for its files."""

    def __init__(self, binary: str, folder: Path) -> None:
        self._binary, self.folder = binary, folder
        self.environment = environment(os.environ, folder)
        self._parent = os.getppid()

    def require(self) -> str:
        """The path of the binary, if it has a supported version."""
        return self._path

    @functools.cached_property
    def _path(self) -> str:
        needed = f"Charts need Helm {OLDEST[0]} on the control node, at least {OLDEST[0]}.{OLDEST[1]}"
        remedy = "Install it, or set addons_helm to its path."
        if not (found := shutil.which(self._binary)):
            raise ChartError(f"{needed}, but {self._binary} was not found. {remedy}")
        found = os.path.abspath(found)
        try:
            version = self._run(found, ["version", "--template={{.Version}}"]).strip()
        except (HelmError, OSError) as error:
            raise ChartError(f"{needed}, but {found} does not run: {error}. {remedy}") from None
        if not is_supported(version):
            raise ChartError(f"{needed}, but {found} is {version[:40] or 'something else'}. {remedy}")
        return found

    def run(
        self,
        words: Sequence[str],
        *,
        stdin: bytes = b"",
        seconds: float = SECONDS,
        progress: Callable[[float], None] | None = None,
    ) -> str:
        """The output of a command. Secrets belong into C(stdin). C(progress) gets the seconds so far."""
        return self._run(self._path, words, stdin=stdin, seconds=seconds, progress=progress)

    def _run(
        self,
        path: str,
        words: Sequence[str],
        *,
        stdin: bytes = b"",
        seconds: float = SECONDS,
        progress: Callable[[float], None] | None = None,
    ) -> str:
        self._end_if_orphaned()
        began = shown = time.monotonic()
        with ThreadPoolExecutor(1) as thread, self._started(path, words) as process:
            ended = thread.submit(process.communicate, stdin)
            while not wait([ended], timeout=0.5).done:
                self._end_if_orphaned()
                if (now := time.monotonic()) - began > seconds:
                    raise HelmError(f"helm {words[0]} did not end within {seconds:g} s")
                if progress and now - shown >= PROGRESS_SECONDS:
                    progress((shown := now) - began)
            output, errors = (one.decode("utf-8", "replace") for one in ended.result())
        if process.returncode:
            # Warnings come before the error, and advice about a flag after it.
            reason = re.split(r"(?m)^Error: ", errors, maxsplit=1)[-1].partition("\nUse --debug")[0].strip()
            if words[0] == "repo":
                # This command prints the cause among its progress, after a tab.
                reason = " ".join(re.findall(r"(?m)^\t(.*)", output)) or reason
            raise HelmError(reason or f"helm {words[0]} ended with the code {process.returncode}")
        return output

    def _end_if_orphaned(self) -> None:
        """The process of a task survives a kill of Ansible. It must neither go on nor roll back."""
        if os.getppid() != self._parent:
            raise SystemExit(1)

    @contextlib.contextmanager
    def _started(self, path: str, words: Sequence[str]) -> Iterator[subprocess.Popen[bytes]]:
        pipe = subprocess.PIPE
        # The first word is Helm's field manager, which has to be the same on each control node.
        process = subprocess.Popen(
            ["helm", *words],
            executable=path,
            env=self.environment,
            stdin=pipe,
            stdout=pipe,
            stderr=pipe,
            start_new_session=True,
        )
        command = [sys.executable, "-ISc", _GUARD, str(process.pid), str(self.folder)]
        with subprocess.Popen(command, stdin=pipe, stderr=subprocess.DEVNULL, start_new_session=True) as guard:
            try:
                yield process
            finally:
                if process.returncode is None:
                    with contextlib.suppress(ProcessLookupError):
                        os.killpg(process.pid, signal.SIGKILL)
                guard.kill()


@contextlib.contextmanager
def opened(binary: str, *, directory: str) -> Iterator[Helm]:
    """Helm is not looked for until it is needed. A relative path begins at C(directory)."""
    with tempfile.TemporaryDirectory(prefix="helm-", dir=_run_folder.path("helm").parent) as folder:
        yield Helm(path_of(binary, directory) if os.sep in binary else binary, Path(folder))
