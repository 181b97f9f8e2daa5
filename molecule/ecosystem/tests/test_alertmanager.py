"""Prometheus and Alertmanager outside the cluster, with the default labels and the intervals that users get."""

from __future__ import annotations

import http.server
import json
import shutil
import threading
import time

import pytest
from cryptography import x509

from tests.cluster.hosts import run_command
from tests.cluster.servers import run_prometheus, run_server
from tests.cluster.ssh import free_port
from tests.cluster.wait import wait_until
from tests.manual.reader import blocks


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.alerts += json.loads(body)["alerts"]
        self.send_response(200)
        self.end_headers()


class Receiver(http.server.HTTPServer):
    def __init__(self):
        super().__init__(("127.0.0.1", 0), Webhook)
        self.alerts = []

    def find(self, name):
        return [alert for alert in self.alerts if alert["labels"]["alertname"] == name]


@pytest.fixture(scope="module")
def receiver():
    with Receiver() as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture(scope="module")
def admin(reader, receiver):
    real = {
        "https://hooks.example.com": f"http://127.0.0.1:{receiver.server_port}",
        "localhost:9093": f"127.0.0.1:{free_port()}",
    }
    return reader.replacing(real)


@pytest.fixture(scope="module")
def prometheus(admin, inventory, tmp_path_factory):
    directory = tmp_path_factory.mktemp("alerts")
    config, start = blocks("alertmanager")
    (directory / config.path).write_text(admin.text(config), encoding="utf-8")
    with run_server(admin.text(start), directory=directory):
        admin.follow("alerting")
        shutil.copytree(inventory / "monitoring", directory / "monitoring")
        with run_prometheus(blocks("prometheus")[0].text, directory=directory) as client:
            yield client


def test_moved_ports_are_scraped(prometheus, addresses):
    assert {one["scrapeUrl"] for one in prometheus.list_targets()} >= {
        f"https://{addresses['e1']}:12381/metrics",
        f"https://{addresses['e2']}:2381/metrics",
        f"https://{addresses['m1']}:11250/metrics/cadvisor",
        f"http://{addresses['m1']}:10249/metrics",
    }


@pytest.mark.parametrize(
    ("metric", "job"),
    [("container_cpu_usage_seconds_total", "cadvisor"), ("apiserver_request_total", "kube-apiserver")],
)
def test_default_labels(prometheus, metric, job):
    found = prometheus.query(f"count by (job, instance, node, metrics_path) ({metric})")
    assert [one["metric"] for one in found] == [{"job": job, "instance": "m1"}]


@pytest.mark.usefixtures("prometheus")
def test_client_certificate_lasts_as_long_as_the_ca(inventory):
    client = x509.load_pem_x509_certificate((inventory / "monitoring/client.crt").read_bytes())
    authority = x509.load_pem_x509_certificate((inventory / "monitoring/ca.crt").read_bytes())
    assert client.not_valid_after_utc == authority.not_valid_after_utc


@pytest.mark.usefixtures("prometheus")
def test_stopped_member_reaches_the_receiver(admin, receiver, hosts, report):
    admin.follow("test-alert")
    assert receiver.find("EtcdMemberDown") == []
    run_command(hosts["e1"], "systemctl stop etcd")
    stopped = time.monotonic()
    try:
        wait_until("the test alert", lambda: receiver.find("Test"), within=120)
        alerts = wait_until("EtcdMemberDown", lambda: receiver.find("EtcdMemberDown"), within=300)
        report(f"from a stopped member to the receiver: {time.monotonic() - stopped:.0f} s")
    finally:
        run_command(hosts["e1"], "systemctl start etcd")
    assert [(one["status"], one["labels"]["instance"]) for one in alerts] == [("firing", "e1")]
    assert receiver.find("EtcdNoQuorum") == []
