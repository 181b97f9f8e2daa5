"""All hosts are switched off and on as in docs/maintenance.md. Applications return, or the playbook status names what blocks them."""

from __future__ import annotations

import base64
import json
import subprocess

import pytest

from lab.engine import podman
from tests.cluster.hosts import run_command
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import is_ready

pytestmark = pytest.mark.usefixtures("healthy_cluster")

# The names of the manual.
NAMESPACE = "gate"
CONFIGURATION = "guard"
WEBHOOK = "gate.example.com"
BARE_POD = "web"


def shut_down_and_start(api, hosts, group_hosts):
    order = [*group_hosts("workers"), *group_hosts("masters")]
    for name in order:
        # Unlike the signal of podman, this goes through logind, which lets kubelet end the pods.
        run_command(hosts[name], "shutdown --poweroff +0")
        podman("wait", name, timeout=180)
        # It closes the SSH connections to the host.
        run_lab_command("kill", name)
    for name in reversed(order):
        run_lab_command("start", name)
    wait_until("a ready API server", lambda: api.request("/readyz").status == 200, within=180, every=2)


def list_ready_pods(api):
    pods = api.get(f"/api/v1/namespaces/{NAMESPACE}/pods")["items"]
    return [pod["metadata"]["name"] for pod in pods if is_ready(pod)]


def build_webhook_server(image):
    """The webhook of Kubernetes' end-to-end tests. It admits ordinary pods."""
    labels = {"app": "webhook"}
    container = {
        "name": "webhook",
        "image": image,
        "args": ["webhook", "--tls-cert-file=/tls/tls.crt", "--tls-private-key-file=/tls/tls.key", "--port=8443"],
        "readinessProbe": {"tcpSocket": {"port": 8443}, "periodSeconds": 1},
        "volumeMounts": [{"name": "tls", "mountPath": "/tls"}],
    }
    pod = {"containers": [container], "volumes": [{"name": "tls", "secret": {"secretName": "webhook"}}]}
    metadata = {"name": NAMESPACE, "namespace": NAMESPACE}
    deployment = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    service = {"selector": labels, "ports": [{"port": 443, "targetPort": 8443}]}
    return [
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": deployment},
        {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": service},
    ]


def build_webhook_configuration(certificate):
    webhook = {
        "name": WEBHOOK,
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
        "failurePolicy": "Fail",
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": NAMESPACE}},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}],
        "clientConfig": {
            "service": {"namespace": NAMESPACE, "name": NAMESPACE, "path": "/pods"},
            "caBundle": base64.b64encode(certificate.read_bytes()).decode(),
        },
    }
    return {
        "apiVersion": "admissionregistration.k8s.io/v1",
        "kind": "ValidatingWebhookConfiguration",
        "metadata": {"name": CONFIGURATION},
        "webhooks": [webhook],
    }


@pytest.fixture
def obstacles(api, kubectl, workload_image, tmp_path):
    """A pod without a controller, and a webhook that covers its own pods."""
    certificate, key = tmp_path / "tls.crt", tmp_path / "tls.key"
    request = ["openssl", "req", "-x509", "-nodes", "-newkey", "rsa:2048", "-subj", "/CN=webhook"]
    name = f"subjectAltName=DNS:{NAMESPACE}.{NAMESPACE}.svc"
    subprocess.run([*request, "-addext", name, "-out", certificate, "-keyout", key], check=True, capture_output=True)

    def create(*objects):
        kubectl("create", "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))

    kubectl("create", "namespace", NAMESPACE)
    kubectl("create", "secret", "tls", "webhook", f"--namespace={NAMESPACE}", f"--cert={certificate}", f"--key={key}")
    create(*build_webhook_server(workload_image))
    wait_until("the webhook", lambda: list_ready_pods(api), within=120)
    create(build_webhook_configuration(certificate))
    run = ("run", BARE_POD, f"--namespace={NAMESPACE}", f"--image={workload_image}")
    wait_until("the admission of a pod", lambda: kubectl(*run), within=60, every=2)
    wait_until("the pod without a controller", lambda: BARE_POD in list_ready_pods(api), within=120)
    yield
    kubectl("delete", "validatingwebhookconfiguration", CONFIGURATION)
    kubectl("delete", "namespace", NAMESPACE, "--wait=false")


@pytest.mark.usefixtures("obstacles")
def test_applications_return_or_status_names_what_blocks_them(
    api, kubectl, hosts, group_hosts, inventory, workload, reader
):
    shut_down_and_start(api, hosts, group_hosts)
    wait_until_empty("the connections between all pods", workload.connection_problems, within=300, every=3)
    assert list_ready_pods(api) == []

    def check_status():
        status = run_playbook("status", inventory=inventory)
        assert status.code != 0, status.last_lines
        assert f"its own pods need the webhook {WEBHOOK}" in status.flat_output, status.last_lines
        assert f"no controller replaces the ended pod {NAMESPACE}/{BARE_POD}" in status.flat_output, status.last_lines

    wait_until_empty("both findings of status", check_status, within=240)

    reader.follow("start-webhook")
    assert len(list_ready_pods(api)) == 1
    # The page asks for a working webhook, and kube-proxy learns of its pod a moment later.
    dry_run = ("run", "trial", f"--namespace={NAMESPACE}", f"--image={workload.image}", "--dry-run=server")
    wait_until("the admission of a pod", lambda: kubectl(*dry_run), within=60)
    reader.follow("create-pod-again")
    wait_until("the pod without a controller", lambda: BARE_POD in list_ready_pods(api), within=120)
    assert_ok(run_playbook("status", "--extra-vars=status_wait=300", inventory=inventory))
