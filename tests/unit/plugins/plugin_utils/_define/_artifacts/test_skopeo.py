"""Which versions of skopeo can write a bundle."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _skopeo


@pytest.mark.parametrize(
    ("version", "for_registry", "is_refused"),
    [
        ("1.4.1", True, True),
        ("1.4.1", False, False),
        ("1.9.0", True, False),
        ("1.20.0-dev commit: 0123abc", True, False),
        ("unknown", True, False),
    ],
)
def test_only_images_for_a_registry_need_a_recent_version(tmp_path, monkeypatch, version, for_registry, is_refused):
    (tmp_path / "skopeo").write_text(f"#!/bin/sh\necho skopeo version {version}\n")
    (tmp_path / "skopeo").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    if is_refused:
        with pytest.raises(ArtifactError, match=version):
            _skopeo.require_installed(for_registry=for_registry)
    else:
        _skopeo.require_installed(for_registry=for_registry)
