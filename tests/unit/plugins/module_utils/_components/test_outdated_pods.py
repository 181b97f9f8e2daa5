"""Real processes play the shims: copies of cat, in the folders that a host has."""

from __future__ import annotations

import contextlib
import json
import shutil

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _observe as _artifacts_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _outdated_pods
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model as _network_model
from tests.processes import run_process

SHIM = "containerd-shim-runc-v2"
VERSIONS = {"containerd": "2.1", "runc": "1.1", "crio": "1.1", "docker": "29.1"}
POD = {"annotations": {"io.kubernetes.cri.sandbox-namespace": "shop", "io.kubernetes.cri.sandbox-name": "web"}}


@pytest.fixture
def shim(tmp_path, monkeypatch):
    record, pids, processes = {}, [], contextlib.ExitStack()
    monkeypatch.setattr(_artifacts_observe, "read_record", lambda: record)
    monkeypatch.setattr(_artifacts_observe, "DIGESTS", str(tmp_path / "digests.json"))
    monkeypatch.setattr(_network_model, "CNI_FILE", str(tmp_path / "10-flannel.conflist"))

    def start(program, *, runtime="", config=None, ours=True):
        config = POD if config is None else config
        path, bundle = tmp_path / program, tmp_path / f"bundle{len(pids)}"
        for folder in (path.parent, bundle):
            folder.mkdir(parents=True)
        shutil.copy(shutil.which("cat"), path)
        if ours:
            record.update(
                dict.fromkeys(
                    map(str, [path, *(tmp_path / one / "runc" for one in ("runc/1.0", "runc/1.1", "docker/29.0"))])
                )
            )
        (bundle / "runtime").write_text(str(tmp_path / runtime) if "/" in runtime else runtime)
        (bundle / "config.json").write_text(json.dumps(config))
        environment = {"PATH": f"{path.parent}:{tmp_path}/runc/1.0"} if "/" not in runtime else {"PATH": "/usr/bin"}
        pids.append(processes.enter_context(run_process([path], environment if SHIM in program else {}, bundle)))
        return path

    with processes:
        yield start


@pytest.mark.parametrize(
    ("program", "options", "expected"),
    [
        pytest.param(f"containerd/2.1/{SHIM}", {"runtime": "runc/1.1/runc"}, {}, id="current"),
        pytest.param(
            f"containerd/2.1/{SHIM}",
            {"runtime": "runc/1.0/runc"},
            {"use runc 1.0 instead of 1.1": ["shop/web"]},
            id="runc",
        ),
        pytest.param(
            f"containerd/2.1/{SHIM}", {}, {"use runc 1.0 instead of 1.1": ["shop/web"]}, id="runc of its search path"
        ),
        pytest.param(f"containerd/2.1/{SHIM}", {"runtime": "nvidia/0.1/runc"}, {}, id="runtime class of the user"),
        pytest.param(
            f"containerd/2.0/{SHIM}",
            {"runtime": "runc/1.1/runc"},
            {"use containerd 2.0 instead of 2.1": ["shop/web"]},
            id="containerd",
        ),
        pytest.param(
            f"docker/29.0/{SHIM}",
            {"runtime": "runc", "config": {}},
            {"use docker 29.0 instead of 29.1": []},
            id="Docker",
        ),
        pytest.param("crio/1.0/conmon", {"config": []}, {"use crio 1.0 instead of 1.1": []}, id="CRI-O"),
        pytest.param(f"containerd/2.0/{SHIM}", {"ours": False}, {}, id="shim of another product"),
        pytest.param("containerd/2.0/containerd", {}, {}, id="no shim"),
    ],
)
def test_reasons(shim, program, options, expected):
    shim(program, **options)
    assert _outdated_pods.observe(VERSIONS) == expected


@pytest.mark.parametrize(
    ("by", "expected"), [("cat", {}), ("true", {f"use a {SHIM} that was replaced since": ["shop/web"]})]
)
def test_shim_that_was_installed_again_counts_only_with_other_content(shim, by, expected):
    path = shim(f"containerd/2.1/{SHIM}", runtime="runc/1.1/runc")
    path.unlink()
    shutil.copy(shutil.which(by), path)
    assert _outdated_pods.observe(VERSIONS) == expected
