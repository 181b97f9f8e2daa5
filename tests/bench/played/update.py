"""An update of the collection: a copy of this checkout in which some packages have a newer default."""

from __future__ import annotations

import shutil
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from tests.bench.played.cluster import ROOT

PACKAGES = ("kubernetes", "etcd", "runc")
PATCH = "99"
PARTS = ("ansible.cfg", "galaxy.yml", "collections", "meta", "playbooks", "plugins", "roles")

EDIT = f"""

def _raised(version):
    return version.rpartition(".")[0] + ".{PATCH}" if isinstance(version, str) else {{minor: _raised(one) for minor, one in version.items()}}


PACKAGES = tuple(dataclasses.replace(one, version=_raised(one.version)) if one.name in {PACKAGES} else one for one in PACKAGES)
"""


def raised(version: str) -> str:
    return f"{version.rpartition('.')[0]}.{PATCH}"


def collection(folder: Path) -> Path:
    """Create the copy, unless it exists."""
    if not folder.exists():
        folder.mkdir(parents=True)
        for part in PARTS:
            if (ROOT / part).is_dir():
                shutil.copytree(ROOT / part, folder / part, symlinks=True)
            else:
                shutil.copy(ROOT / part, folder)
        with (folder / "plugins/module_utils/_component_table.py").open("a", encoding="utf-8") as table:
            table.write(EDIT)
    return folder


def add_programs(programs: Path) -> None:
    """Put the binaries of the newer defaults beside the others."""
    for package in PACKAGES:
        for version in sorted(path.name for path in (programs / package).iterdir()):
            (folder := programs / package / raised(version) / "amd64").mkdir(parents=True, exist_ok=True)
            for name in _component_table.build_artifact_table()[package]["files"]:
                (folder / name).write_text(f"{package} {raised(version)} {name}")
