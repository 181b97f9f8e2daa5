# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: collects the part of a bundle that sets up an empty control node.

It has the collection, Python packages and binaries.
"""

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

from ..._define._artifacts import _bundle_contents
from ..._define._artifacts._bundle_contents import COLLECTION, PROGRAMS, WHEELS, BundleError
from . import _archive
from ._archive import BundleFile

ROOT = Path(__file__).resolve().parents[4]

# Only these, because people keep inventories and keys in their clone.
COLLECTION_PARTS = (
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
CODE_PREFIXES = tuple(f"{COLLECTION}{part}/" for part in ("playbooks", "plugins", "roles"))
_EXCLUDED_NAMES = {"__pycache__", "group_vars", "host_vars"}
_METADATA_KEYS = ("namespace", "name", "version", "readme", "authors", "description", "license")

_KERNEL_ARCHITECTURES = {"amd64": "x86_64", "arm64": "aarch64"}
_ELF_MACHINES = {"amd64": 62, "arm64": 183}  # e_machine of elf(5)
# Wheels for these versions of glibc run on all distributions that have a Python for ansible-core.
_PLATFORMS = ("manylinux2014", *(f"manylinux_2_{minor}" for minor in range(17, 29)))


def read_collection_metadata(root: Path = ROOT) -> dict[str, Any]:
    """Return the main fields of galaxy.yml. An installed collection has them in MANIFEST.json."""
    if (root / "galaxy.yml").is_file():
        fields = yaml.safe_load((root / "galaxy.yml").read_bytes())
    else:
        fields = json.loads((root / "MANIFEST.json").read_bytes())["collection_info"]
    return {key: fields[key] for key in _METADATA_KEYS}


def list_collection_files(*, private: Sequence[str], root: Path = ROOT) -> dict[str, BundleFile]:
    """Return the files of the running collection, as a directory that ansible-galaxy installs, and install.py.

    C(private) are the directories of the cluster, which must stay out of the bundle.
    """
    galaxy_yml = yaml.safe_dump(read_collection_metadata(root))
    files = {f"{COLLECTION}galaxy.yml": BundleFile.from_bytes(galaxy_yml.encode())}
    for name in COLLECTION_PARTS:
        part = root / name
        for directory in private:
            if Path(directory).resolve().is_relative_to(part):
                raise BundleError(
                    f"{directory} is inside {part}, so its secrets would be in the bundle. "
                    "Move it out of the collection."
                )
        for path in [part, *part.rglob("*")]:
            relative_path = path.relative_to(root)
            if path.is_file() and not _is_excluded(relative_path):
                files[COLLECTION + relative_path.as_posix()] = BundleFile.from_path(path)
    files[_bundle_contents.SCRIPT] = BundleFile.from_path(_bundle_contents.__file__)
    return files


def _is_excluded(path: Path) -> bool:
    if path.is_relative_to("docs/site"):
        return True
    return any(name in _EXCLUDED_NAMES or name.startswith(".") for name in path.parts)


def collect_binaries(
    paths: Sequence[str], *, needs_rclone: bool, architecture: str, helm: str = ""
) -> dict[str, BundleFile]:
    """Return the binaries for the control node, by their names in the bundle.

    These are C(paths), and this machine's rclone and Helm if they are needed and not among the paths.
    """
    paths_by_name = {os.path.basename(path): path for path in paths}
    if len(paths_by_name) < len(set(paths)):
        raise BundleError("bundle_programs has two files with the same name. Remove one of them.")
    if helm:
        paths_by_name.setdefault("helm", helm)
    if needs_rclone and "rclone" not in paths_by_name:
        paths_by_name["rclone"] = shutil.which("rclone") or ""
        if not paths_by_name["rclone"]:
            raise BundleError(
                "cluster_remote needs rclone, but this machine has none. "
                "Install it, or add its path to bundle_programs."
            )
    for name, path in paths_by_name.items():
        if not os.path.isfile(path):
            raise BundleError(f"bundle_programs names {path}, which is not a file on this machine. Correct the path.")
        with open(path, "rb") as file:
            header = file.read(20)
        machine = int.from_bytes(header[18:], "little")
        is_native_binary = header.startswith(b"\x7fELF") and machine == _ELF_MACHINES[architecture]
        # An rclone or a Helm that is a script only starts the real one, which would stay behind.
        is_allowed_script = header.startswith(b"#!") and name != "rclone" and path != helm
        if not is_native_binary and not is_allowed_script:
            raise BundleError(
                f"{path} is not a binary for Linux on {architecture}. Download one, and name it in bundle_programs."
            )
    return {PROGRAMS + name: BundleFile.from_path(path) for name, path in paths_by_name.items()}


def find_pip() -> list[str]:
    """Return the command that runs pip."""
    if importlib.util.find_spec("pip"):
        return [sys.executable, "-m", "pip"]
    if path := shutil.which("pip3"):
        return [path]
    raise BundleError("The Python packages of a bundle are downloaded with pip, but this machine has none. Install it.")


def download_wheels(directory: Path, *, ansible: str, python: str, architecture: str) -> dict[str, BundleFile]:
    """Download ansible-core and the requirements.

    It is the version C(ansible), or the newest before it that runs on that Python.
    """
    minimum_version = yaml.safe_load((ROOT / "meta/runtime.yml").read_bytes())["requires_ansible"]
    arguments = [
        "download",
        "--quiet",
        "--disable-pip-version-check",
        "--no-input",
        "--only-binary=:all:",
        f"--dest={directory}",
    ]
    arguments += ["--implementation=cp", f"--python-version={python}"]
    arguments += [f"--platform={platform}_{_KERNEL_ARCHITECTURES[architecture]}" for platform in reversed(_PLATFORMS)]
    arguments += [f"ansible-core{minimum_version},<={ansible}", f"--requirement={ROOT / 'requirements.txt'}"]
    # This one is known to work with that ansible-core. With a newer one, each command may print warnings of Python.
    arguments.append(f"cryptography<={metadata.version('cryptography')}")
    result = subprocess.run(
        [*find_pip(), *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if result.returncode:
        raise BundleError(
            f"pip could not download ansible-core and the requirements for Python {python} on {architecture}: "
            f"{' '.join(result.stderr.strip().splitlines()[-1:])}. "
            "Check bundle_python, and the network, proxy and index of pip."
        )
    return _archive.collect_files(directory, prefix=WHEELS)
