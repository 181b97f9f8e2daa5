"""Programs and archives that lack their end."""

from __future__ import annotations

import io
import sys
import tarfile
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._completeness import is_complete


def image_archive() -> bytes:
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        for name in ("layer", "manifest"):
            member = tarfile.TarInfo(name)
            member.size = 5000
            archive.addfile(member, io.BytesIO(b"x" * 5000))
    return stream.getvalue()


@pytest.mark.skipif(sys.platform != "linux", reason="takes Python as a real program")
@pytest.mark.parametrize(("end", "expected"), [(None, True), (-1, False), (5000, False), (100, False), (10, False)])
def test_program(end: int | None, expected: bool) -> None:
    assert is_complete(io.BytesIO(Path(sys.executable).read_bytes()[:end])) is expected


@pytest.mark.parametrize(
    ("end", "expected"),
    [
        pytest.param(None, True, id="whole"),
        pytest.param(3000, False, id="in the first member"),
        pytest.param(5700, False, id="in a header"),
        pytest.param(11000, False, id="in the last member"),
        pytest.param(11264, None, id="no end mark, as some tools write it"),
    ],
)
def test_archive(end: int | None, expected: bool | None) -> None:
    assert is_complete(io.BytesIO(image_archive()[:end])) is expected


@pytest.mark.parametrize("content", [b"", b"#!/bin/sh\n"])
def test_other_files_cannot_be_judged(content: bytes) -> None:
    assert is_complete(io.BytesIO(content)) is None
