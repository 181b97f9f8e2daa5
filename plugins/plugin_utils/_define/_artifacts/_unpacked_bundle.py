# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the unpacked bundle that C(artifacts_bundle) names."""

from __future__ import annotations

import functools
import os

from ....module_utils._artifacts._plan import ArtifactError
from ..._common import _local
from . import _bundle_contents


class UnpackedBundle:
    """A bundle in a directory. Each file is checked against the manifest before it is used."""

    def __init__(self, directory: str) -> None:
        self.directory = os.path.expanduser(directory)

    @functools.cached_property
    def files(self) -> dict[str, str]:
        """The digests of the manifest, by name."""
        try:
            content = _local.read(os.path.join(self.directory, _bundle_contents.MANIFEST))
            return dict(_bundle_contents.parse_manifest(content, where=self.directory)["files"])
        except (_bundle_contents.BundleError, _local.LocalError) as error:
            raise ArtifactError(str(error)) from error

    def list_names(self, prefix: str) -> list[str]:
        return sorted(name for name in self.files if name.startswith(prefix))

    def find_problem(self, name: str, *, found: str | None) -> str:
        """Return why a file cannot be used; empty if it can. C(found) is its digest, or None if it does not exist."""
        if name not in self.files:
            return (
                f"The bundle {self.directory} has no {name}. "
                "Write a new bundle with the current inventory and its records."
            )
        if found != self.files[name]:
            damage = "is missing" if found is None else "does not match its checksum in the manifest"
            return f"The bundle {self.directory} is damaged: {name} {damage}. {_bundle_contents.COPY_AGAIN_ADVICE}"
        return ""

    def verify_file(self, name: str) -> str:
        """Return the path of a file, after verifying its checksum."""
        path = os.path.join(self.directory, name)
        digest = None
        if name in self.files and os.path.isfile(path):
            with open(path, "rb") as file:
                digest = _bundle_contents.hash_stream(file)
        if problem := self.find_problem(name, found=digest):
            raise ArtifactError(problem)
        return path
