"""The script that writes metrics for the textfile collector of node_exporter."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _document
from tests.self_signed import write_certificate

SCRIPT = Path(__file__).resolve().parents[3] / "roles/monitoring/files/host_metrics.py"


def test_metrics_of_certificates_components_and_snapshots(tmp_path: Path) -> None:
    """The records of the host say what to look at. A missing certificate has no metric."""
    certificate, _key = write_certificate(tmp_path)
    (tmp_path / "certificates.json").write_text(
        json.dumps({"certificates": {certificate: {}, "/missing.crt": {}}, "trust": []}), encoding="utf-8"
    )
    (tmp_path / "components").mkdir()
    states = {
        "etcd": ("active", "enabled"),
        "etcd-snapshot": ("inactive", "static"),
        "flanneld": ("inactive", "enabled"),
        "kube-proxy": ("active", "enabled"),
        "kubelet": ("failed", "enabled"),
        "other-timer": ("failed", "static"),
    }
    for name in states:
        (tmp_path / f"components/{name}.json").write_text("{}", encoding="utf-8")
    document = _document.Document(
        backup={"time": 1500, "keys": True, "volumes": {"shop/data": 0}},
        drill={"time": 1600, "snapshot": "a.db", "begun": 1700},
    )
    (tmp_path / "records.json").write_text(_document.sign(document, secret="any"))
    snapshots = tmp_path / "snapshots"
    snapshots.mkdir()
    for name, saved in (("20261101T000000Z.db", 1000), ("20261102T000000Z.db", 2000), (".timer.new", 3000)):
        (snapshots / name).touch()
        os.utime(snapshots / name, (saved, saved))
    programs = tmp_path / "bin"
    programs.mkdir()
    # All have crashed before. The process of kube-proxy is new, however long this test takes.
    activated = {"kube-proxy": int((time.monotonic() + 600) * 1e6)}
    shown = "\n\n".join(
        f"ActiveState={active}\nUnitFileState={file}\nNRestarts=9\nActiveEnterTimestampMonotonic={activated.get(name, 1)}"
        for name, (active, file) in states.items()
    )
    units = " ".join(f"{name}.service" for name in states)
    (programs / "systemctl").write_text(
        f'#!/bin/sh\n[ "$*" = "show --property=ActiveState,UnitFileState,NRestarts,ActiveEnterTimestampMonotonic {units}" ] && echo "{shown}"\n',
        encoding="utf-8",
    )
    (programs / "systemctl").chmod(0o755)

    environment = {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}"}
    subprocess.run([sys.executable, SCRIPT, tmp_path, snapshots], env=environment, check=True, timeout=60)

    file = tmp_path / "metrics/quorate.prom"
    values = dict(
        line.rsplit(" ", 1) for line in file.read_text(encoding="utf-8").splitlines() if not line.startswith("#")
    )
    hour = float(values.pop(f'quorate_certificate_not_after_seconds{{path="{certificate}"}}')) - time.time()
    assert 3000 < hour <= 3600
    assert values == {
        "quorate_backup_has_keys": "1",
        "quorate_backup_time_seconds": "1500",
        'quorate_component_active{name="etcd"}': "1",
        'quorate_component_active{name="etcd-snapshot"}': "1",
        'quorate_component_active{name="flanneld"}': "0",
        'quorate_component_active{name="kube-proxy"}': "0",
        'quorate_component_active{name="kubelet"}': "0",
        'quorate_component_active{name="other-timer"}': "0",
        "quorate_drill_begin_time_seconds": "1700",
        "quorate_drill_pass_time_seconds": "1600",
        "quorate_etcd_snapshot_time_seconds": "2000",
        'quorate_volume_backup_time_seconds{claim="shop/data"}': "0",
    }
    assert file.stat().st_mode & 0o777 == 0o644


@pytest.mark.parametrize(
    ("records", "expected"),
    [
        pytest.param("", [], id="no records"),
        pytest.param(
            '{"backup": {"keys": false, "time": 0}}',
            ["quorate_drill_begin_time_seconds 0", "quorate_drill_pass_time_seconds 0"],
            id="records of a version without drills",
        ),
    ],
)
def test_metrics_of_a_new_host(tmp_path: Path, records: str, expected: list[str]) -> None:
    (tmp_path / "components").mkdir()
    if records:
        (tmp_path / "records.json").write_text(records, encoding="utf-8")
    subprocess.run(
        [sys.executable, SCRIPT, tmp_path, tmp_path / "snapshots"], check=True, timeout=60, env={"PATH": "/nowhere"}
    )
    text = (tmp_path / "metrics/quorate.prom").read_text(encoding="utf-8")
    assert [line for line in text.splitlines() if not line.startswith("#")] == expected
