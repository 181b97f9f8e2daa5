# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a bundle of quorate.kubernetes, and installs Ansible and the collection from it.

Each bundle has this file as install.py. It runs on an empty control node, so it needs only the standard library of
Python 3.9, and no pip.
The collection imports it for the format of a bundle.
"""

# ruff: noqa: T201 - a program

from __future__ import annotations

import argparse
import configparser
import dataclasses
import hashlib
import json
import os
import platform
import re
import shutil
import stat
import subprocess
import sys
import tarfile
import zipfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import IO, TypedDict

FORMAT = 1
"""Rises only if an older collection would misread a bundle. Another kind of content is just another directory."""

TOP_DIRECTORY = "bundle"
MANIFEST = "manifest.json"
SUMS = "SHA256SUMS"
SCRIPT = "install.py"
ARTIFACTS = "artifacts/"
IMAGES = "images/"
COLLECTION = "control/collection/"
WHEELS = "control/python/"
PROGRAMS = "control/bin/"
MARKER_FILE = "installed-from-a-bundle"
COPY_AGAIN_ADVICE = (
    "Copy the bundle again, and unpack it into an empty directory. If that does not help, write a new one."
)

_NAME = re.compile(r"[A-Za-z0-9._+~%:@=,^-]+")
_MAX_DOCUMENT_BYTES = 64 << 20
_MAX_LISTED_PROBLEMS = 20
_LAUNCHER = (
    '#!{python}\nimport sys\nfrom {module} import {function}\nif __name__ == "__main__":\n    sys.exit({function}())\n'
)


class BundleError(Exception):
    """A bundle cannot be used. The message says why, and what to do."""


class BundleMetadata(TypedDict):
    """The version of the collection in a bundle, and the Python version and architecture of its control node."""

    collection: str
    python: str
    architecture: str


class Manifest(BundleMetadata):
    """The content of manifest.json. C(files) has the SHA-256 of each file, by its name in the bundle."""

    format: int
    files: dict[str, str]


@dataclasses.dataclass
class BundleContents:
    """What an archive or a directory really has.

    Attributes:
        digests: SHA-256 of each file, by its name in the bundle.
        documents: the content of SHA256SUMS and of each JSON file.
        unsafe: sentences about entries that must not be unpacked.
    """

    digests: dict[str, str] = dataclasses.field(default_factory=dict)
    documents: dict[str, bytes] = dataclasses.field(default_factory=dict)
    unsafe: list[str] = dataclasses.field(default_factory=list)

    def add(self, name: str, file: IO[bytes]) -> None:
        start = file.read(_MAX_DOCUMENT_BYTES) if name == SUMS or name.endswith(".json") else b""
        if start:
            self.documents[name] = start
        self.digests[name] = hash_stream(file, start=start)


def hash_stream(file: IO[bytes], *, start: bytes = b"") -> str:
    """Return the SHA-256 of a file. C(start) is the part that the caller has read already."""
    digest = hashlib.sha256(start)
    for block in iter(lambda: file.read(1 << 20), b""):
        digest.update(block)
    return digest.hexdigest()


def is_safe_path(name: str) -> bool:
    """Whether a path stays inside the bundle, and needs no quoting in SHA256SUMS."""
    return all(_NAME.fullmatch(part) and part not in (".", "..") for part in name.split("/"))


def get_architecture() -> str:
    """Return the architecture of this machine, as Go names it."""
    return {"x86_64": "amd64", "aarch64": "arm64"}.get(platform.machine(), platform.machine())


def get_python_version() -> str:
    return f"{sys.version_info[0]}.{sys.version_info[1]}"


def format_sums(files: Mapping[str, str], *, manifest: bytes) -> bytes:
    """Format the file for sha256sum --check."""
    digests = {**files, MANIFEST: hashlib.sha256(manifest).hexdigest()}
    return "".join(f"{digests[name]}  {name}\n" for name in sorted(digests)).encode()


def parse_manifest(content: bytes | None, *, where: str) -> Manifest:
    """Parse and validate a manifest."""
    if content is None:
        raise BundleError(
            f"{where} has no {MANIFEST}, so it is not a bundle. "
            f"Name the archive of the playbook bundle, or the directory {TOP_DIRECTORY} from it."
        )
    try:
        manifest: Manifest = json.loads(content)
        if manifest["format"] > FORMAT:
            raise BundleError(
                f"{where} has format {manifest['format']}, which is too new. "
                f"Install the collection from it, with its {SCRIPT}."
            )
        is_valid = _has_valid_fields(manifest)
    except (ValueError, LookupError, TypeError, AttributeError):
        is_valid = False
    if not is_valid:
        raise BundleError(f"{MANIFEST} of {where} is damaged. {COPY_AGAIN_ADVICE}")
    return manifest


def _has_valid_fields(manifest: Manifest) -> bool:
    if not all(isinstance(manifest[key], str) for key in ("collection", "python", "architecture")):
        return False
    return all(
        is_safe_path(name) and re.fullmatch(r"[0-9a-f]{64}", digest) for name, digest in manifest["files"].items()
    )


def read_bundle(path: str) -> BundleContents:
    """Read all files of an archive or of an unpacked bundle. Nothing is unpacked."""
    try:
        return _read_directory(Path(path)) if os.path.isdir(path) else _read_archive(path)
    except OSError as error:
        raise BundleError(f"Reading {error.filename or path} failed: {error.strerror or error}.") from error
    except tarfile.TarError as error:
        raise BundleError(
            f"{path} is not a complete tar archive: {error}. Copy it again, or write a new bundle."
        ) from error


def _read_directory(root: Path) -> BundleContents:
    contents = BundleContents()
    if not (root / MANIFEST).exists():
        return contents
    for path in sorted(root.rglob("*")):
        name = path.relative_to(root).as_posix()
        if path.is_symlink() or not (path.is_file() or path.is_dir()):
            contents.unsafe.append(f"{name!r} is a link or a special file")
        elif path.is_file():
            with path.open("rb") as file:
                contents.add(name, file)
    return contents


def _read_archive(path: str) -> BundleContents:
    contents = BundleContents()
    with tarfile.open(path, "r:") as archive:
        for member in archive:
            root, _slash, name = member.name.partition("/")
            if root != TOP_DIRECTORY or not is_safe_path(member.name):
                contents.unsafe.append(f"{member.name!r} is not a plain path below {TOP_DIRECTORY}/")
            elif not (member.isreg() or member.isdir()) or member.mode & (stat.S_ISUID | stat.S_ISGID | stat.S_ISVTX):
                contents.unsafe.append(f"{name!r} is a link or a special file")
            elif name in contents.digests:
                contents.unsafe.append(f"{name!r} is there twice")
            elif file := archive.extractfile(member):
                contents.add(name, file)
    return contents


def find_damage(contents: BundleContents, manifest: Manifest) -> Iterator[str]:
    """Yield each difference between a bundle and its manifest."""
    yield from contents.unsafe
    sums = format_sums(manifest["files"], manifest=contents.documents[MANIFEST])
    expected = {**manifest["files"], MANIFEST: contents.digests[MANIFEST], SUMS: hashlib.sha256(sums).hexdigest()}
    for name in sorted({*expected, *contents.digests}):
        if name not in contents.digests:
            yield f"{name} is missing"
        elif name not in expected:
            yield f"{name!r} is not in the manifest"
        elif expected[name] != contents.digests[name]:
            if name == SUMS:
                yield f"{SUMS} and {MANIFEST} disagree"
            else:
                yield f"{name} does not match its checksum in the manifest"


def format_problems(problems: Sequence[str]) -> str:
    """Format the first problems as a list within a message."""
    lines = list(problems[:_MAX_LISTED_PROBLEMS])
    if len(problems) > _MAX_LISTED_PROBLEMS:
        lines.append(f"and {len(problems) - _MAX_LISTED_PROBLEMS} more")
    return "".join(f"\n- {line}" for line in lines) + "\n"


def verify_bundle(path: str) -> tuple[Manifest, BundleContents]:
    """Return the manifest and the contents of a bundle. Raise an error if it is damaged."""
    contents = read_bundle(path)
    manifest = parse_manifest(contents.documents.get(MANIFEST), where=path)
    if problems := list(find_damage(contents, manifest)):
        raise BundleError(f"The bundle {path} is damaged:{format_problems(problems)}{COPY_AGAIN_ADVICE}")
    return manifest, contents


# --- the installation on a control node -------------------------------------------------------------------------------


def install(root: Path, manifest: Manifest, *, into: Path) -> None:
    """Create a virtual environment with Ansible, and install the collection.

    After a failure, the former environment is back.
    """
    if (manifest["python"], manifest["architecture"]) != (get_python_version(), get_architecture()):
        raise BundleError(
            f"The bundle is for Python {manifest['python']} on {manifest['architecture']}, "
            f"but this is Python {get_python_version()} on {get_architecture()}. "
            f"Run this script with python{manifest['python']}, or write a bundle with -e "
            f"bundle_python={get_python_version()} -e bundle_control_architecture={get_architecture()}."
        )
    overlaps_bundle = into == root or root in into.parents or into in root.parents
    if re.search(r"\s", str(into)) or overlaps_bundle:
        raise BundleError(f"{into} has white space, or overlaps the bundle. Choose another directory with --into.")
    former = into.with_name(f"{into.name}.former")
    for path in (into, former):
        if path.exists() and not (path / MARKER_FILE).exists() and any(path.iterdir()):
            raise BundleError(
                f"{path} exists, and is not from a bundle. Move it away, or choose another directory with --into."
            )
    is_replaced = into.exists()
    if is_replaced:
        shutil.rmtree(former, ignore_errors=True)
        into.rename(former)
    try:
        _create_environment(root, into)
    except BaseException:
        shutil.rmtree(into, ignore_errors=True)
        if is_replaced:
            former.rename(into)
        raise


def _create_environment(root: Path, into: Path) -> None:
    into.mkdir(parents=True)
    (into / MARKER_FILE).touch()
    python = into / "bin/python"
    # Distributions package pip and ensurepip separately, but not venv itself.
    _run(sys.executable, "-I", "-m", "venv", "--without-pip", into)
    libraries = Path(_run(python, "-I", "-c", "import sysconfig; print(sysconfig.get_path('purelib'))"))
    for wheel in sorted((root / WHEELS).glob("*.whl")):
        print(f"Installing {' '.join(wheel.name.split('-')[:2])}", flush=True)
        _unpack_wheel(wheel, libraries=libraries, python=python)
    _run(python, "-I", "-c", "import cryptography.x509, jinja2, nacl.bindings, yaml")
    for program in sorted((root / PROGRAMS).glob("*")):
        print(f"Installing {program.name}", flush=True)
        installed = python.with_name(program.name)
        shutil.copyfile(program, installed)
        installed.chmod(0o755)
        if program.name == "rclone":
            _run(installed, "version")
    print("Installing the collection", flush=True)
    _run(python.with_name("ansible-galaxy"), "collection", "install", "--force", "--offline", root / COLLECTION)


def _unpack_wheel(wheel: Path, *, libraries: Path, python: Path) -> None:
    """Install a wheel without pip: extract its files, and write a launcher for each of its commands."""
    entry_points = configparser.ConfigParser(delimiters=("=",), interpolation=None)
    with zipfile.ZipFile(wheel) as archive:
        for member in archive.infolist():
            if re.match(r"[^/]+\.data/", member.filename):
                raise BundleError(
                    f"{wheel.name} has files outside its package, which only pip can install. "
                    "Use pip with --find-links."
                )
            path = Path(archive.extract(member, libraries))
            unix_mode = member.external_attr >> 16
            if unix_mode & stat.S_IXUSR:
                path.chmod(0o755)
            if re.fullmatch(r"[^/]+\.dist-info/entry_points\.txt", member.filename):
                entry_points.read(path, encoding="utf-8")
    if not entry_points.has_section("console_scripts"):
        return
    for name, target in entry_points.items("console_scripts"):
        module, _colon, function = target.split()[0].partition(":")
        launcher = python.with_name(name)
        launcher.write_text(_LAUNCHER.format(python=python, module=module, function=function), encoding="utf-8")
        launcher.chmod(0o755)


def _run(*command: str | Path) -> str:
    # Ansible refuses a locale without UTF-8, which minimal systems have.
    variables = {**os.environ, "LC_ALL": "C.UTF-8"}
    result = subprocess.run(
        command, env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if result.returncode:
        raise BundleError(f"{' '.join(map(str, command))} failed:\n{result.stdout}{result.stderr}")
    return result.stdout.strip()


def main(argv: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(description="Checks this bundle, and installs Ansible and the collection from it.")
    parser.add_argument("--check", action="store_true", help="only check the bundle")
    parser.add_argument(
        "--into", default="~/ansible", metavar="DIRECTORY", help="the virtual environment (default: %(default)s)"
    )
    arguments = parser.parse_args(argv)
    root = Path(__file__).resolve().parent
    into = Path(arguments.into).expanduser().resolve()
    try:
        print(f"Checking {root}", flush=True)
        manifest, _contents = verify_bundle(str(root))
        print(f"All {len(manifest['files'])} files have their checksums.", flush=True)
        if arguments.check:
            return 0
        install(root, manifest, into=into)
    except (BundleError, OSError) as error:
        print(error, file=sys.stderr)
        return 1
    if not shutil.which("ssh"):
        print(
            "Warning: this machine has no ssh, which Ansible needs. Install the SSH client of its distribution.",
            file=sys.stderr,
        )
    print(f"quorate.kubernetes {manifest['collection']} is installed. Next:\n  . {into}/bin/activate")
    print(f"  and in the inventory: artifacts_bundle: {root}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
