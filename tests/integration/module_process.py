"""Runs a module in a process of its own, without ansible-playbook."""

from __future__ import annotations

import importlib
import json
import multiprocessing
import os
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

# The tests run hundreds of modules. Each is forked from a process that has these imports, which take longer than most modules.
PROCESSES = multiprocessing.get_context("forkserver")
PROCESSES.set_forkserver_preload(["ansible.module_utils.basic", "concurrent.futures.thread", "http.client", "ssl"])
TIMEOUT = 180


def run_module(name: str, *, check: bool, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Run a module of the collection in diff mode, and return its result."""
    task = {
        "ANSIBLE_MODULE_ARGS": {
            **arguments,
            "_ansible_check_mode": check,
            "_ansible_diff": True,
            "_ansible_remote_tmp": "/tmp",
        }
    }
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "arguments").write_text(json.dumps(task), encoding="utf-8")
        process = PROCESSES.Process(target=_main, args=(name, Path(folder), dict(os.environ)))
        process.start()
        process.join(TIMEOUT)
        process.kill()
        output, errors = (Path(folder, stream).read_text(encoding="utf-8") for stream in ("stdout", "stderr"))
    try:
        result: dict[str, Any] = json.loads(output)
    except ValueError:
        raise AssertionError(f"{name} returned no JSON within {TIMEOUT} s: {output}\n{errors}") from None
    assert process.exitcode == (1 if result.get("failed") else 0), errors
    return result


def _main(name: str, folder: Path, environment: Mapping[str, str]) -> None:
    for descriptor, stream in ((1, "stdout"), (2, "stderr")):
        os.dup2(os.open(folder / stream, os.O_WRONLY | os.O_CREAT), descriptor)
    os.environ.clear()
    os.environ.update(environment)
    sys.argv = [name, str(folder / "arguments")]
    importlib.import_module(f"ansible_collections.quorate.kubernetes.plugins.modules.{name}").main()
