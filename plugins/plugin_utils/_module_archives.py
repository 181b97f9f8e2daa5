# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps the zip archives of modules for later runs. The callback light_forks uses it.

Ansible builds an archive of each module and its imports in every run, and a host compiles it for every task. An archive has no arguments of a
task, so it has no secrets.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import hashlib
import io
import marshal
import os
import shutil
import zipfile
from collections.abc import Iterable
from importlib.util import MAGIC_NUMBER, source_hash
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.executor import module_common

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local

PLUGINS = Path(__file__).resolve().parents[1]

SOURCES = (PLUGINS / "modules", PLUGINS / "module_utils", Path(constants.__file__).with_name("module_utils"))
"""The folders from which Ansible takes the files of an archive."""

KEPT = "ansible_collections.quorate.kubernetes.*-none"
"""The names that Ansible gives to the archives of this collection, if no debugger is enabled."""

UNCHECKED = (1).to_bytes(4, "little")
"""The flags of a compiled file that Python need not compare with its source (PEP 552)."""


def fingerprint(folders: Iterable[Path]) -> str:
    """A digest that changes if a Python file in the folders is added, removed or changed."""
    paths = sorted(path for folder in folders for path in folder.rglob("[!.]*.py"))
    # Unlike the time of modification, no program can restore this time.
    return hashlib.sha256(repr([(str(path), path.stat().st_ctime_ns) for path in paths]).encode()).hexdigest()


def with_bytecode(archive: bytes) -> bytes:
    """A zip archive with a compiled file next to each source. Another version of Python ignores it, and compiles the source."""
    result = io.BytesIO(archive)
    with zipfile.ZipFile(result, "a") as files:
        for entry in [entry for entry in files.infolist() if entry.filename.endswith(".py")]:
            source = files.read(entry)
            code = compile(source, entry.filename, "exec", dont_inherit=True, optimize=0)
            content = MAGIC_NUMBER + UNCHECKED + source_hash(source) + marshal.dumps(code)
            files.writestr(f"{entry.filename}c", content, entry.compress_type)
    return result.getvalue()


def keep(cache: Path, *, bytecode: bool) -> None:
    """Give Ansible the archives that earlier runs have stored, and store those that this run builds.

    Args:
        cache: a folder for these versions of Python and Ansible.
        bytecode: whether the archives also have compiled files.
    """
    # ansible-core 2.18 stores archives in another form.
    if not hasattr(module_common, "_CachedModule"):
        return
    parent = cache / ("compiled_modules" if bytecode else "modules")
    # Without the folder, for example on a full disk, the run is only slower.
    with contextlib.suppress(OSError):
        folder = parent / fingerprint(SOURCES)
        if not folder.exists():
            shutil.rmtree(parent, ignore_errors=True)
            folder.mkdir(parents=True)
        _offer(folder)
        _store_new_archives(folder, bytecode=bytecode)


def _offer(folder: Path) -> None:
    """Link the archives into the folder where Ansible looks before it builds one."""
    cache = Path(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache")
    cache.mkdir(exist_ok=True)
    for path in folder.glob(KEPT):
        # It may belong to another user.
        if os.access(path, os.R_OK):
            (cache / path.name).symlink_to(path)


def _store_new_archives(folder: Path, *, bytecode: bool) -> None:
    original = module_common._CachedModule.dump

    def dump(module: Any, path: str) -> None:
        if not Path(path).match(KEPT):
            original(module, path)
            return
        if bytecode:
            module = dataclasses.replace(module, zip_data=base64.b64encode(with_bytecode(base64.b64decode(module.zip_data))))
        original(module, path)
        with contextlib.suppress(_local.LocalError):
            _local.write_private(str(folder / Path(path).name), Path(path).read_bytes())

    module_common._CachedModule.dump = dump
