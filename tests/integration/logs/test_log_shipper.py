"""The real collector with the configuration of the role. Pods and the audit log are files of the test, and a script stands in for journalctl."""

from __future__ import annotations

import datetime
import json
import re
import socketserver
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _merge
from lab import paths, platform
from lab.versions import DEFAULT
from tests.cluster import logs
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.long

KINDS = ["master", "node"]
METRICS = "http://127.0.0.1:8888/metrics"
HEADERS = {"Authorization": "Bearer a$b${c}$$"}
JOURNAL_ENTRY = {
    "MESSAGE": "from the journal",
    "PRIORITY": "4",
    "SYSLOG_FACILITY": "3",
    "SYSLOG_IDENTIFIER": "kubelet",
    "_PID": "42",
    "_SYSTEMD_UNIT": "kubelet.service",
    "__CURSOR": "s=1",
    "__REALTIME_TIMESTAMP": "1790000000000000",
}
JOURNALCTL = f"""#!/bin/sh
# Like journalctl, print no entry twice.
case "$*" in *--after-cursor*) ;; *) echo '{json.dumps(JOURNAL_ENTRY)}' ;; esac
exec sleep 600
"""


class Host:
    """A folder with the logs of a host, and the collector that reads them."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self.pod_log = folder / "pods/shop_web-1_0b0ab0e8-5b0e-4a5e-8c3e-0c0c0c0c0c0c/nginx/0.log"
        self.audit_log = folder / "audit/audit.log"
        for directory in (self.pod_log.parent, self.audit_log.parent, folder / "state"):
            directory.mkdir(parents=True)
        journalctl = folder / "journalctl"
        journalctl.write_text(JOURNALCTL, encoding="utf-8")
        journalctl.chmod(0o755)

    def write(self, *texts: str) -> None:
        """Append an entry with each text to the log of the pod, and to the audit log."""
        now = datetime.datetime.now(datetime.timezone.utc).isoformat().replace("+00:00", "Z")
        with self.pod_log.open("a", encoding="utf-8") as pod, self.audit_log.open("a", encoding="utf-8") as audit:
            for text in texts:
                pod.write(f"{now} stdout F {text}\n")
                audit.write(
                    json.dumps({"kind": "Event", "verb": "get", "requestURI": f"/{text}", "stageTimestamp": now}) + "\n"
                )

    def stored_bytes(self) -> int:
        """Size of the files with the queue and the positions."""
        return sum(path.stat().st_size for path in (self._folder / "state").iterdir())

    @contextmanager
    def collector(self, endpoint: str, **changes: Any) -> Iterator[None]:
        """Run the collector with the configuration of a master, with the paths of this folder."""
        config = _merge.merge(
            logs.config(KINDS, log_shipper_endpoint=endpoint, masters_audit_directory=str(self.audit_log.parent)),
            {
                "extensions": {
                    "file_storage": {
                        "directory": f"{self._folder}/state",
                        "compaction": {"directory": f"{self._folder}/state"},
                    }
                },
                "receivers": {
                    "journald": {"journalctl_path": f"{self._folder}/journalctl"},
                    "file_log/pods": {
                        "include": [f"{self._folder}/pods/*/*/*.log", f"{self._folder}/pods/*/*/*.log.????????-??????"]
                    },
                },
            },
            changes,
        )
        files = {
            "config.yaml": json.dumps(config),
            "secrets.yaml": logs.secrets(log_shipper_endpoint=endpoint, log_shipper_headers=HEADERS),
        }
        for name, content in files.items():
            (self._folder / name).write_text(content, encoding="utf-8")
        program = paths.cache().artifact(
            package="otelcol_contrib", version=DEFAULT["otelcol_contrib"], architecture=platform.architecture()
        )
        with (self._folder / "output").open("a", encoding="utf-8") as output:
            options = [f"--config={self._folder / name}" for name in files]
            process = subprocess.Popen([str(program / "otelcol-contrib"), *options], stderr=output)
        try:
            wait_until("the collector is ready", lambda: urlopen(METRICS, timeout=5).status == 200, within=90)
            yield
        finally:
            process.terminate()
            process.wait(timeout=60)


def queued_bytes() -> float:
    """What waits on the disk, by the metrics of the collector."""
    with urlopen(METRICS, timeout=5) as response:
        text = response.read().decode()
    return sum(float(size) for size in re.findall(r"^otelcol_exporter_queue_size\{.*\} (\S+)$", text, re.MULTILINE))


@pytest.fixture
def host(tmp_path: Path) -> Host:
    return Host(tmp_path)


def test_all_logs_arrive_also_after_the_endpoint_was_unreachable(host: Host) -> None:
    sink = logs.LogSink()
    otlp = {
        "exporters": {
            "otlp_http": {"encoding": "json", "retry_on_failure": {"initial_interval": "1s", "max_interval": "1s"}}
        }
    }

    def arrive(text: str, number: int) -> None:
        wait_until(f"{text} arrives", lambda: len(sink.with_text(text)) >= number, within=90)
        assert len(sink.with_text(text)) == number

    host.write("early")
    with sink, host.collector(sink.url, **otlp):
        arrive("early", 2)
        arrive("from the journal", 1)
    with host.collector(sink.url, **otlp):
        host.write("unreachable")
        wait_until("the entries wait in the queue", lambda: queued_bytes() > 0, within=90)
    host.write("stopped")
    host.pod_log.rename(f"{host.pod_log}.20261223-120000")  # as kubelet rotates it
    host.write("rotated")
    with sink, host.collector(sink.url, **otlp):
        arrive("unreachable", 2)
        arrive("stopped", 2)
        arrive("rotated", 2)
    assert [len(sink.with_text(text)) for text in ("early", "from the journal")] == [2, 1], "an entry was sent twice"
    assert sink.headers["Authorization"] == HEADERS["Authorization"]
    [pod] = [entry for entry in sink.with_text("early") if entry.body == "early"]
    names = {
        "k8s.cluster.name": "production",
        "k8s.node.name": "m1",
        "k8s.namespace.name": "shop",
        "k8s.pod.name": "web-1",
    }
    assert {name: pod.resource[name] for name in names} == names
    [event] = [entry.body for entry in sink.with_text("early") if entry.body != "early"]
    assert (event["verb"], event["requestURI"]) == ("get", "/early")


def test_full_queue_loses_nothing_and_stays_small(host: Host) -> None:
    """The shipper stops reading while the queue is full."""
    sink, limit = logs.LogSink(), 500_000
    with sink:
        pass  # choose a port
    settings = {
        "encoding": "json",
        "sending_queue": {"queue_size": limit},
        "retry_on_failure": {"initial_interval": "1s", "max_interval": "1s"},
    }
    expected = {f"line {number} {'x' * 200}" for number in range(5_000)}
    with host.collector(sink.url, exporters={"otlp_http": settings}):
        host.write(*expected)
        wait_until("the queue is full", lambda: queued_bytes() > 0.9 * limit, within=60)
        time.sleep(3)
        assert queued_bytes() <= limit
        assert host.stored_bytes() < 3 * limit
        with sink:
            wait_until(
                "all lines", lambda: expected <= {str(entry.body) for entry in list(sink.entries)}, within=120, every=1
            )


@contextmanager
def syslog_server(messages: list[str]) -> Iterator[int]:
    """A syslog server that adds what it receives to a list. Returns its port."""

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            while size := b"".join(iter(lambda: self.rfile.read(1).strip(), b"")):  # a number, and a space
                messages.append(self.rfile.read(int(size)).decode())

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_address[1]
        server.shutdown()


def test_syslog_messages_name_host_and_pod(host: Host) -> None:
    messages: list[str] = []
    host.write("hello")
    with syslog_server(messages) as port, host.collector(f"syslog+tcp://127.0.0.1:{port}"):
        wait_until("three messages", lambda: len(messages) >= 3, within=90)
    # The collector writes the names of the pod in any order.
    in_order = [re.sub(r'(pod=\S+") (namespace=\S+")\]', r"\2 \1]", message.strip()) for message in messages]
    assert sorted(re.sub(r"\d{4}-\S+Z", "TIME", message) for message in in_order) == [
        '<110>1 TIME m1 kube-apiserver - - - {"kind": "Event", "verb": "get", "requestURI": "/hello", "stageTimestamp": "TIME"}',
        '<14>1 TIME m1 nginx - - [kubernetes@32473 namespace="shop" pod="web-1"] hello',
        "<28>1 TIME m1 kubelet 42 - - from the journal",
    ]
