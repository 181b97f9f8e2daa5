# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates container images with one program, as docker-archive files. It needs no container engine and no registry."""

from __future__ import annotations

import hashlib
import io
import json
import struct
import tarfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

# What "setcap cap_net_bind_service=+ep" writes: revision 2 with the effective bit, then the permitted and inheritable sets. See capabilities(7).
BIND_SERVICE = {"SCHILY.xattr.security.capability": struct.pack("<5I", 0x02000001, 1 << 10, 0, 0, 0).decode("ascii")}

ROOT = "0:0"
USUAL_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


@dataclass(frozen=True)
class Image:
    """An image with one program."""

    name: str
    program: str  # its path below the root directory; empty if the image has only a shell
    architecture: str = ""
    entrypoint: Sequence[str] | None = None  # by default the program
    command: Sequence[str] = ()
    user: str = "65532:65532"
    binds_low_ports: bool = False  # whether the program has the file capability for it
    path: str = "/"  # the variable PATH
    has_shell: bool = False  # whether it has BusyBox and the C library
    scripts: Mapping[str, str] = field(default_factory=dict)  # their texts, by path


def _tar(members: Sequence[tuple[str, int, bytes | None]], *, file_headers: Mapping[str, str] | None = None) -> bytes:
    """A tar archive of (name, mode, content). An entry without content is a directory. The same input always results in the same bytes."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.PAX_FORMAT) as archive:
        for name, mode, content in members:
            entry = tarfile.TarInfo(name)
            entry.mode = mode
            entry.type = tarfile.DIRTYPE if content is None else tarfile.REGTYPE
            entry.size = len(content or b"")
            if file_headers and entry.isfile():
                entry.pax_headers = dict(file_headers)
            archive.addfile(entry, io.BytesIO(content or b""))
    return buffer.getvalue()


def docker_archive(image: Image, program: bytes, *, base: Sequence[bytes] = ()) -> bytes:
    """An archive for podman load and ctr images import. `base` are the layers below that of the program."""
    programs = {image.program: program} if image.program else {}
    programs |= {name: text.encode() for name, text in image.scripts.items()}
    layer = _tar(
        [("etc", 0o755, None), ("tmp", 0o1777, None), *((name, 0o755, content) for name, content in programs.items())],
        file_headers=BIND_SERVICE if image.binds_low_ports else None,
    )
    layers = {hashlib.sha256(one).hexdigest(): one for one in (*base, layer)}
    config = {
        "architecture": image.architecture,
        "config": {
            "Cmd": list(image.command),
            "Entrypoint": [f"/{image.program}"] if image.entrypoint is None else list(image.entrypoint),
            "Env": [f"PATH={image.path}"],
            "User": image.user,
            "WorkingDir": "/",
        },
        "created": "1970-01-01T00:00:00Z",
        "history": [{"created": "1970-01-01T00:00:00Z", "created_by": "quorate lab"}] * len(layers),
        "os": "linux",
        "rootfs": {"diff_ids": [f"sha256:{digest}" for digest in layers], "type": "layers"},
    }
    config_text = json.dumps(config, sort_keys=True).encode()
    config_name = f"{hashlib.sha256(config_text).hexdigest()}.json"
    files = {f"{digest}/layer.tar": content for digest, content in layers.items()}
    manifest = json.dumps([{"Config": config_name, "Layers": list(files), "RepoTags": [image.name]}]).encode()
    return _tar(
        [
            (name, 0o644, content)
            for name, content in {config_name: config_text, **files, "manifest.json": manifest}.items()
        ]
    )
