# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: packs the agent and the approver from the files of module_utils that they import."""

from __future__ import annotations

import dataclasses
import io
import zipfile
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pools import _code_digest

PLUGINS = Path(__file__).parents[2]
PACKAGE = "ansible_collections.quorate.kubernetes.plugins"


@dataclasses.dataclass(frozen=True)
class PoolProgram:
    """The agent or the approver.

    Attributes:
        files: the content of a directory that Python can run, by path. These are the unchanged sources.
        digest: changes only with the code that the program uses.
    """

    files: Mapping[str, str]
    digest: str

    def build_archive(self) -> bytes:
        """Pack the files into a zip file. It is not compressed, so that every control node makes the same bytes."""
        content = io.BytesIO()
        with zipfile.ZipFile(content, "w") as archive:
            for path, text in self.files.items():
                archive.writestr(zipfile.ZipInfo(path), text)
        return content.getvalue()


def load(name: str) -> PoolProgram:
    """Collect the sources of a program. C(name) is C(agent), C(trusting_agent) or C(approver)."""
    modules = _read_modules(f"from {PACKAGE}.module_utils._pools._{name} import main\n\nmain()\n")
    files = {}
    for module_name, module in modules.items():
        path = module_name.replace(".", "/") + ".py"
        files[path] = module.source
        # Without these, an installed Ansible could take the place of the directories.
        for directory in Path(path).parents:
            if directory.name:
                files[f"{directory}/__init__.py"] = ""
    return PoolProgram(files=dict(sorted(files.items())), digest=_code_digest.compute_digest(modules))


def _read_modules(main_source: str) -> dict[str, _code_digest.SourceModule]:
    """Parse a script, and all modules of the collection that it imports, directly or through others."""
    modules = {"__main__": _code_digest.SourceModule(main_source)}
    pending = list(modules["__main__"].imports.values())
    while pending:
        name = pending.pop()
        if name in modules or not name.startswith(f"{PACKAGE}."):
            continue
        relative_name = name.removeprefix(f"{PACKAGE}.")
        path = PLUGINS / (relative_name.replace(".", "/") + ".py")
        if path.is_file():
            modules[name] = _code_digest.SourceModule(path.read_text(encoding="utf-8"))
            pending += modules[name].imports.values()
        else:
            # It is a name in a module.
            pending.append(name.rpartition(".")[0])
    return modules


def compress(archive: bytes) -> bytes:
    """Compress the files of a zip file. Python still runs it, but its bytes depend on the zlib of the control node."""
    content = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(archive)) as original, zipfile.ZipFile(content, "w") as compressed:
        for path in original.namelist():
            compressed.writestr(zipfile.ZipInfo(path), original.read(path), zipfile.ZIP_DEFLATED)
    return content.getvalue()
