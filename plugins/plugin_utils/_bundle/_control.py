# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what an empty control node gets from a bundle: the collection, Python packages and programs."""

from __future__ import annotations

import importlib.util
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Sequence
from importlib import metadata
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle import _archive, _standalone
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle._archive import File
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle._standalone import (
    COLLECTION,
    PROGRAMS,
    WHEELS,
    BundleError,
)

ROOT = Path(__file__).resolve().parents[3]

# Only these, because people keep inventories and keys in their clone.
PARTS = (
    "LICENSE",
    "README.md",
    "bindep.txt",
    "requirements.txt",
    "docs",
    "extensions",
    "meta",
    "playbooks",
    "plugins",
    "roles",
)
CODE = tuple(f"{COLLECTION}{part}/" for part in ("playbooks", "plugins", "roles"))
_LEFT_OUT = {"__pycache__", "group_vars", "host_vars"}
_DESCRIPTION = ("namespace", "name", "version", "readme", "authors", "description", "license")

# The name in the kernel, and e_machine of elf(5).
_MACHINES = {"amd64": ("x86_64", 62), "arm64": ("aarch64", 183)}
# Wheels for these versions of glibc run on all distributions that have a Python for ansible-core.
_PLATFORMS = ("manylinux2014", *(f"manylinux_2_{minor}" for minor in range(17, 29)))


def description(root: Path = ROOT) -> dict[str, Any]:
    """What galaxy.yml says. An installed collection has it in MANIFEST.json."""
    if (root / "galaxy.yml").is_file():
        found = yaml.safe_load((root / "galaxy.yml").read_bytes())
    else:
        found = json.loads((root / "MANIFEST.json").read_bytes())["collection_info"]
    return {key: found[key] for key in _DESCRIPTION}


def collection(*, private: Sequence[str], root: Path = ROOT) -> dict[str, File]:
    """The collection that runs, as a directory that ansible-galaxy installs. C(private) are the directories of the cluster."""
    files = {f"{COLLECTION}galaxy.yml": File.of(yaml.safe_dump(description(root)).encode())}
    for part in (root / name for name in PARTS):
        if inside := [directory for directory in private if Path(directory).resolve().is_relative_to(part)]:
            raise BundleError(
                f"{inside[0]} is inside {part}, so its secrets would be in the bundle. Move it out of the collection."
            )
        for path in filter(Path.is_file, [part, *part.rglob("*")]):
            name = path.relative_to(root)
            if not (
                name.is_relative_to("docs/site") or any(one in _LEFT_OUT or one.startswith(".") for one in name.parts)
            ):
                files[COLLECTION + name.as_posix()] = File.at(path)
    return {**files, _standalone.SCRIPT: File.at(_standalone.__file__)}


def programs(paths: Sequence[str], *, needs_rclone: bool, architecture: str, helm: str = "") -> dict[str, File]:
    """The programs of the user. rclone and the path C(helm) are those of this machine, unless they are among them."""
    found = {os.path.basename(path): path for path in paths}
    if len(found) < len(set(paths)):
        raise BundleError("bundle_programs has two files with the same name. Remove one of them.")
    if helm:
        found.setdefault("helm", helm)
    if needs_rclone and "rclone" not in found:
        found["rclone"] = shutil.which("rclone") or ""
        if not found["rclone"]:
            raise BundleError(
                "cluster_remote needs rclone, but this machine has none. Install it, or add its path to bundle_programs."
            )
    for name, path in found.items():
        if not os.path.isfile(path):
            raise BundleError(f"bundle_programs names {path}, which is no file on this machine. Correct the path.")
        with open(path, "rb") as file:
            start = file.read(20)
        is_fit = start.startswith(b"\x7fELF") and int.from_bytes(start[18:], "little") == _MACHINES[architecture][1]
        # An rclone or a Helm that is a script only starts the real one, which would stay behind.
        if not (is_fit or (start.startswith(b"#!") and name != "rclone" and path != helm)):
            raise BundleError(
                f"{path} is no binary for Linux on {architecture}. Download one, and name it in bundle_programs."
            )
    return {PROGRAMS + name: File.at(path) for name, path in found.items()}


def pip() -> list[str]:
    if importlib.util.find_spec("pip"):
        return [sys.executable, "-m", "pip"]
    if found := shutil.which("pip3"):
        return [found]
    raise BundleError("The Python packages of a bundle are downloaded with pip, but this machine has none. Install it.")


def wheels(directory: Path, *, ansible: str, python: str, architecture: str) -> dict[str, File]:
    """Download ansible-core and the requirements. It is the version C(ansible), or the newest before it that runs on that Python."""
    oldest = yaml.safe_load((ROOT / "meta/runtime.yml").read_bytes())["requires_ansible"]
    words = [
        "download",
        "--quiet",
        "--disable-pip-version-check",
        "--no-input",
        "--only-binary=:all:",
        f"--dest={directory}",
    ]
    words += ["--implementation=cp", f"--python-version={python}"]
    words += [f"--platform={platform}_{_MACHINES[architecture][0]}" for platform in reversed(_PLATFORMS)]
    words += [f"ansible-core{oldest},<={ansible}", f"--requirement={ROOT / 'requirements.txt'}"]
    # This one is known to work with that ansible-core. With a newer one, each command may print warnings of Python.
    words.append(f"cryptography<={metadata.version('cryptography')}")
    done = subprocess.run([*pip(), *words], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode:
        raise BundleError(
            f"pip could not download ansible-core and the requirements for Python {python} on {architecture}: "
            f"{' '.join(done.stderr.strip().splitlines()[-1:])}. Check bundle_python, and the network, proxy and index of pip."
        )
    return _archive.below(directory, prefix=WHEELS)
