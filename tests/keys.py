"""Real CAs and keys of a cluster, and what rotations make of them."""

from __future__ import annotations

import functools
import tempfile
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
    _rotation,
)

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")


def write(directory, files):
    """Make a directory have exactly these files."""
    for path in [one for one in Path(directory).rglob("*") if one.is_file()]:
        path.unlink()
    for name, content in files.items():
        (path := Path(directory, name)).parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)


@functools.cache
def made(cluster="first"):
    """The files of a new pki. They are the same for the same name."""
    with tempfile.TemporaryDirectory(prefix=cluster) as directory:
        _authority_apply.AuthorityMaker(_authority.AuthorityStore(directory), SETTINGS).carry_out()
        return _archive.read_directory(directory)


def rotated(files, *names, stages=_rotation.STAGES):
    with tempfile.TemporaryDirectory() as directory:
        write(directory, files)
        rotation = _rotation.Rotation(_authority.AuthorityStore(directory), SETTINGS)
        for stage in stages:
            rotation.carry_out(names, stage)
        rotation.end(names)
        return _archive.read_directory(directory)


def without(files, *names):
    return {name: content for name, content in files.items() if name not in names}
