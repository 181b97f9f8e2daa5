# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds an image with Debian's PostgreSQL, for the scenario volumes. `python -m lab.postgres` prints its path."""

from __future__ import annotations

from pathlib import Path

from . import layers, paths, platform
from .archive import USUAL_PATH, Image, docker_archive
from .process import build_once, print_built_path

VERSION = "15"
IMAGE = f"docker.io/library/postgres:{VERSION}"

# Like the official image, it creates a database in an empty directory, and has the user postgres with the ID 999.
ENTRYPOINT = '#!/bin/sh -e\n[ -s "$PGDATA/PG_VERSION" ] || initdb --auth=trust\nexec "$@"\n'
USERS = {"etc/passwd": "postgres:x:999:999::/tmp:/bin/sh\n", "etc/group": "postgres:x:999:\n"}
# The directory of its socket.
LINKS = {"var/run/postgresql": "/tmp"}


def ensure(cache: paths.Cache) -> Path:
    """Return the archive of the image. Build it if it is missing."""
    archive = cache.build / f"postgres-{VERSION}.tar"
    return build_once(
        archive, purpose="building the image of PostgreSQL", build=lambda folder: _build_image(cache, folder)
    )


def _build_image(cache: paths.Cache, folder: Path) -> Path:
    debian, users, archive = folder / "debian.tar", folder / "users.tar", folder / "image.tar"
    log = cache.build / "postgres-packages.log"
    layers.write_debian(debian, packages=[f"postgresql-{VERSION}"], links=LINKS, log=log)
    layers.write_files(users, USERS)
    image = Image(
        IMAGE,
        "",
        platform.architecture(),
        entrypoint=("/entrypoint.sh",),
        command=("postgres",),
        path=f"/usr/lib/postgresql/{VERSION}/bin:{USUAL_PATH}",
        scripts={"entrypoint.sh": ENTRYPOINT},
    )
    archive.write_bytes(docker_archive(image, b"", base=[debian.read_bytes(), users.read_bytes()]))
    return archive


if __name__ == "__main__":
    print_built_path(lambda: ensure(paths.cache()))
