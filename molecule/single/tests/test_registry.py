"""A node pulls an image from a mirror with TLS and a login."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.registry import run_registry
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.long

# No server has this name, so only the mirror can have its images.
REGISTRY = "registry.invalid"
# An image that the node does not have. Once kubelet has pulled an image, pods may no longer use it under another name without pulling it.
IMAGE = "tests/metrics-server:1"


def test_image_comes_from_a_mirror_with_a_login(
    tmp_path: Path,
    inventory: Path,
    kubectl: Callable[..., str],
    node_names: list[str],
    find_program: Callable[[str, str], Path],
) -> None:
    settings = tmp_path / "settings.json"
    name = "quorate-test-registry"
    with run_registry(tmp_path) as registry:
        registry.push(find_program("metrics_server", "metrics_server.tar"), IMAGE)
        settings.write_text(
            json.dumps({"container_runtime_registries": registry.as_mirror_of(REGISTRY)}), encoding="utf-8"
        )
        try:
            assert_ok(run_playbook("site", f"--extra-vars=@{settings}", inventory=inventory))
            assert_unchanged(assert_ok(run_playbook("site", f"--extra-vars=@{settings}", inventory=inventory)))
            kubectl("run", name, f"--image={REGISTRY}/{IMAGE}", "--restart=Never", "--", "--help")
            wait_until(
                "the image",
                lambda: kubectl("get", "pod", name, "--output=jsonpath={.status.phase}") == "Succeeded",
                within=60,
            )
            assert "GET /v2/tests/metrics-server/blobs/" in registry.requests()
        finally:
            kubectl("delete", "pod", name, "--ignore-not-found", "--grace-period=0", "--force")
            run = run_playbook("site", inventory=inventory)
    assert_ok(run)
    kubectl("wait", "--for=condition=Ready", f"node/{node_names[0]}", "--timeout=60s")
