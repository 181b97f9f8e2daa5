"""The architecture of a host."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _platform


@pytest.mark.parametrize(
    ("machine", "bits", "architecture"),
    [("aarch64", 64, "arm64"), ("aarch64", 32, "32-bit aarch64"), ("armv7l", 32, "arm")],
)
def test_architecture_needs_a_64_bit_system(
    machine: str, bits: int, architecture: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("platform.machine", lambda: machine)
    monkeypatch.setattr("sys.maxsize", 2 ** (bits - 1) - 1)
    assert _platform.describe()["architecture"] == architecture
