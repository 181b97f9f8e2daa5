"""What the playbook status finds in a real API server. Each command of a finding is run.

The Services of this cluster have addresses of the loopback device, so the API server calls the webhooks of the tests.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import http.client
import http.server
import json
import re
import shlex
import socket
import ssl
import subprocess
import threading
import time

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _dns
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _node_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._status import (
    _cluster_dns,
    _latency,
    _observe,
    _reader,
    _terminating,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._command import Commands
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._copy import _policies
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import (
    _findings,
    _parse,
    _report,
    _text,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._terms import get_state
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _volume_times
from tests import certificates
from tests.integration.smoke.test_coredns import unpack
from tests.unit.plugins.plugin_utils._report._status import examples
from tests.unit.roles.test_application_addons import rendered

from . import harness

NODES = (*examples.MASTERS, "w1", "w2", "w3")
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
PODS = "/api/v1/namespaces/default/pods"
POD_RULES = [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]
OTHER_RULES = [{"apiGroups": ["example.com"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["things"]}]
SPEC = {"containers": [{"name": "web", "image": "example.com/web:1"}]}
OBJECT_KEYS = ("namespace", "name", "uid")
HOUR = 3600


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("status")
    authority = harness.Authority(folder / "pki")
    controllers = [
        "--controllers=deployment-controller,replicaset-controller,namespace-controller,statefulset-controller"
    ]
    flags = ["--service-cluster-ip-range=127.77.0.0/16"]
    with harness.start_cluster(folder, authority=authority, api_flags=flags, controller_flags=controllers) as running:
        running.authority = authority
        for name in NODES:
            running.create_node(name)
        for name in examples.MASTERS:
            running.patch(
                f"/api/v1/nodes/{name}", {"spec": {"taints": [taint("node-role.kubernetes.io/control-plane")]}}
            )
        yield running


class Status:
    """Asks as the playbook does, and deletes what a test has created."""

    def __init__(self, cluster, stack):
        self.cluster, self.stack = cluster, stack
        self.name_servers = []

    def create(self, path, body):
        response = self.cluster.api.request(path, method="POST", body=body)
        assert response.status == 201, response.text
        self.stack.callback(self.remove, f"{path}/{body['metadata']['name']}")
        return response.data

    def remove(self, path):
        merge = {"Content-Type": "application/merge-patch+json"}
        self.cluster.api.request(path, method="PATCH", body={"metadata": {"finalizers": None}}, headers=merge)
        self.cluster.api.request(path, method="DELETE", body={"gracePeriodSeconds": 0})

    def start(self, name, *flags):
        """Run a further component until the test ends."""
        flags += (f"--kubeconfig={self.cluster.kubeconfig}", "--leader-elect=false", "--secure-port=0")
        process = subprocess.Popen([harness.program("kubernetes", name), *flags], stderr=subprocess.DEVNULL)
        self.stack.enter_context(process)
        self.stack.callback(process.kill)

    def collect_garbage(self):
        """No garbage collector runs here, and a controller may still create an object for an owner that is gone."""

        def is_clean():
            left = [
                f"{group}/namespaces/{one['metadata']['namespace']}/{resource}/{one['metadata']['name']}"
                for group, resource in (("/apis/apps/v1", "replicasets"), ("/api/v1", "pods"))
                for one in self.cluster.api.get(f"{group}/{resource}")["items"]
            ]
            for path in left:
                self.remove(path)
            return not left

        harness.wait_for(is_clean, description="a cluster without pods")

    def facts(self, *questions, later=0, access=None):
        """The example cluster with the answers of the API server, some seconds from now."""
        nodes = self.cluster.api.get("/api/v1/nodes")["items"]
        source = _reader.ApiReader(
            {"m1": self.cluster.server}, context=_client.build_module_context(access or self.cluster.access())
        )
        answers = {question: {} for question in _observe.PROBES}
        for question in questions:
            context = _reader.ProbeContext(
                source, time.time() + later, "cluster.local", nodes, name_servers=self.name_servers
            )
            answers[question] = dataclasses.asdict(_observe.run_probe(_observe.PROBES[question], context))
        result = {
            "servers": {"m1": {"version": "1.37.1"}},
            "addons": [{"name": "coredns"}],
            "nodes": _node_plan.summarize_nodes(nodes),
        }
        facts = examples.facts()
        hosts = {
            name: {**one, "taints": ["node-role.kubernetes.io/control-plane:NoSchedule"]}
            for name, one in facts.topology["hosts"].items()
        }
        api = _parse.parse_api(json.loads(json.dumps({**result, "symptoms": answers})), hosts={})
        return dataclasses.replace(facts, api=api, topology={**facts.topology, "hosts": hosts})

    def __call__(self, *questions, later=0):
        """Each finding as its state and its text. The output of its command is in `outputs`."""
        found = _findings.run_checks(self.facts(*questions, later=later))
        self.commands = [one.remedy for one in found]
        self.outputs = [
            self.cluster.kubectl(*shlex.split(command)[1:])
            for command in self.commands
            if command.startswith("kubectl ")
        ]
        return [f"{get_state(one)}: {one.what}" for one in found]

    def until(self, check, *questions, later=0):
        """API servers and controllers take a moment to notice an object."""
        harness.wait_for(
            lambda: check(_findings.run_checks(self.facts(*questions, later=later))), description="the findings"
        )
        return self(*questions, later=later)

    def admits_again(self):
        self.until(lambda found: not found, "pod_creation")


@pytest.fixture
def status(cluster, monkeypatch):
    monkeypatch.setattr(_observe, "PAUSE_SECONDS", 0)
    monkeypatch.setattr(_latency, "WINDOW_SECONDS", 0.5)
    with contextlib.ExitStack() as stack:
        found = Status(cluster, stack)
        stack.callback(found.collect_garbage)
        yield found


def moment(ago=0, fraction=""):
    return time.strftime(f"%Y-%m-%dT%H:%M:%S{fraction}Z", time.gmtime(time.time() - ago))


def taint(key):
    return {"key": key, "effect": "NoSchedule"}


def lease(status, name, *, ago):
    spec = {"holderIdentity": "m2_1234", "leaseDurationSeconds": 20, "renewTime": moment(ago, ".000000")}
    status.create(LEASES, {"metadata": {"name": name}, "spec": spec})


def workload(name, *, labels=None):
    template = {"metadata": {"labels": {"app": name, **(labels or {})}}, "spec": SPEC}
    return {
        "metadata": {"name": name},
        "spec": {"replicas": 1, "selector": {"matchLabels": {"app": name}}, "template": template},
    }


def deployment(status, name, **options):
    status.create("/apis/apps/v1/namespaces/default/deployments", workload(name, **options))


def test_module_asks_everything_and_changes_nothing(cluster, status):
    for name in ("kube-scheduler", "kube-controller-manager"):
        lease(status, name, ago=-HOUR)
    result = cluster.run_module(
        "cluster_info", servers={"m1": cluster.server}, gather=["nodes"], symptoms=True, cluster_domain="cluster.local"
    )
    dns = result["symptoms"].pop("dns")
    assert result["symptoms"] == {
        one: {"symptoms": [], "failure": "", "limits": []} for one in _observe.PROBES if one != "dns"
    }
    assert [one["cause"] for one in dns["symptoms"]] == ["does not exist"]
    assert cluster.api.get("/api/v1/pods")["items"] == []
    assert 'dry_run="All",group="",resource="pods"' in cluster.api.request("/metrics").text


def test_what_is_not_read_is_not_healthy(cluster, status, monkeypatch):
    refused = _report.build_report(
        status.facts("webhooks", "pod_creation", access=cluster.access(user="nobody", group="nobody"))
    )
    assert (refused["state"], refused["categories"]["admission"]) == ("broken", "unknown")
    assert "forbidden" in refused["findings"][0]["what"]
    cluster.kubectl(*shlex.split(refused["findings"][0]["command"])[1:])

    for number in range(_reader.MAX_PAGES + 1):
        status.create(PODS, {"metadata": {"name": f"many-{number}"}, "spec": SPEC})
    monkeypatch.setattr(_terminating, "PODS", dataclasses.replace(_terminating.PODS, page=1))
    large = _report.build_report(status.facts("terminating"))
    assert (large["findings"], large["categories"]["workloads"]) == ([], "unknown")
    assert ("unknown", "? not checked: objects in Terminating (the pods after the first 5)") in _text.format_lines(
        large, commands=Commands()
    )


# --- nodes -------------------------------------------------------------------------------------------------------------


def set_node(status, name, *conditions, **spec):
    ready = {"type": "Ready", "status": "True", "lastTransitionTime": moment()}
    entries = [{"type": kind, "status": value, "reason": "Why", "message": "so it is"} for kind, value in conditions]
    status.cluster.patch(f"/api/v1/nodes/{name}/status", {"status": {"conditions": [ready, *entries]}})
    status.cluster.patch(f"/api/v1/nodes/{name}", {"spec": spec})
    status.stack.callback(status.cluster.set_node_status, name, ready=True)
    status.stack.callback(
        status.cluster.patch, f"/api/v1/nodes/{name}", {"spec": {"taints": None, "unschedulable": None}}
    )


def test_conditions_of_nodes(status):
    set_node(
        status,
        "w1",
        ("DiskPressure", "True"),
        ("MemoryPressure", "False"),
        taints=[taint("node.kubernetes.io/disk-pressure")],
    )
    set_node(status, "w2", ("KernelDeadlock", "True"), ("StorageReady", "False"))
    set_node(
        status,
        "w3",
        ("KernelDeadlock", "False"),
        ("StorageReady", "True"),
        ("NetworkUnavailable", "False"),
        ("Other", "Unknown"),
    )
    assert status("conditions", "taints", later=HOUR) == [
        "broken: w1 has DiskPressure (Why: so it is), so kubelet evicts pods and takes no new ones",
        "warning: w2 has KernelDeadlock (Why: so it is)",
        "warning: w2 has StorageReady=False (Why: so it is)",
    ]
    assert "DiskPressure" in status.outputs[0]


def test_taint_that_outlasts_its_reason(status):
    set_node(status, "w1", taints=[taint("node.kubernetes.io/unreachable"), taint("example.com/gpu")])
    assert status("taints") == []
    assert status("taints", later=HOUR) == [
        "warning: the taint node.kubernetes.io/unreachable keeps pods off w1, although the node is Ready"
    ]
    assert status("taints", later=HOUR) == []


def test_no_node_takes_pods(status):
    set_node(status, "w1", unschedulable=True)
    for name in ("w2", "w3"):
        set_node(status, name, taints=[taint("example.com/closed")])
    assert status() == [
        "broken: w1 is cordoned, and no other node takes new pods",
        "broken: the taint example.com/closed keeps pods off w2, w3, and no other node takes new pods",
    ]
    assert status() == []


# --- admission ---------------------------------------------------------------------------------------------------------


class Allow(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        body = json.dumps(
            {**review, "request": None, "response": {"uid": review["request"]["uid"], "allowed": True}}
        ).encode()
        time.sleep(self.server.delay)
        self.send_response(self.server.code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_arguments):
        pass


def serve(status, address, *, name="gate.default.svc", hours=1, code=200, listens=True, delay=0):
    """Start a webhook, and return its port."""
    if not listens:
        closed = status.stack.enter_context(socket.socket())
        closed.bind((address, 0))
        return closed.getsockname()[1]
    authority, key, path = status.cluster.authority, certificates.make_key(), status.cluster.folder / "webhook.pem"
    certificate = certificates.build_certificate(
        certificates.distinguished_name("gate"),
        key.public_key(),
        issuer=authority.name,
        signing_key=authority.key,
        validity=certificates.around_now(minutes_before=600, hours_after=hours),
        noncritical=[x509.SubjectAlternativeName([x509.DNSName(name), *certificates.alternative_names("127.0.0.1")])],
    )
    path.write_bytes(certificates.certificate_pem(certificate) + certificates.key_pem(key))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(path)
    server = status.stack.enter_context(http.server.HTTPServer((address, 0), Allow))
    server.socket, server.code = context.wrap_socket(server.socket, server_side=True), code
    server.delay = delay
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    status.stack.callback(server.shutdown)
    return server.server_port


def gate(status, *, ready=True, **options):
    """Create the Service gate with a webhook behind it, and return the reference to it."""
    address = "127.77.0.50"
    port = serve(status, address, **options)
    status.create(
        "/api/v1/namespaces/default/services",
        {"metadata": {"name": "gate"}, "spec": {"clusterIP": address, "ports": [{"port": port}]}},
    )
    # Nothing connects to the address of the endpoint.
    endpoints = {
        "addressType": "IPv4",
        "endpoints": [{"addresses": ["192.0.2.1"], "conditions": {"ready": ready, "serving": ready}}],
    }
    metadata = {"name": "gate", "labels": {"kubernetes.io/service-name": "gate"}}
    status.create("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", {"metadata": metadata, **endpoints})
    return {"service": {"namespace": "default", "name": "gate", "port": port}}


def trusting(status, client):
    return {**client, "caBundle": base64.b64encode(status.cluster.authority.path.read_bytes()).decode()}


def webhook(status, client, *, kind="validating", rules=None, policy="Fail"):
    entry = {
        "name": "gate.example.com",
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
        "failurePolicy": policy,
        "rules": rules or POD_RULES,
    }
    status.stack.callback(status.admits_again)
    status.create(
        f"{ADMISSION}/{kind}webhookconfigurations",
        {"metadata": {"name": "guard"}, "webhooks": [{**entry, "clientConfig": client}]},
    )


MISSING = {"service": {"namespace": "default", "name": "gate"}}
DOWN = "the webhook gate.example.com cannot be called: the Service default/gate"


def stops_pods(found):
    return any("no pod can be created" in one.what for one in found)


@pytest.mark.parametrize(
    ("options", "cause"),
    [
        pytest.param(None, "does not exist", id="no Service"),
        pytest.param({"ready": False, "listens": False}, "has no ready endpoint", id="no pod"),
        pytest.param({"listens": False}, "does not answer (Connection refused)", id="closed port"),
        pytest.param({"hours": -1}, "has a certificate that is not trusted (certificate has expired)", id="expired"),
        pytest.param(
            {"name": "other.default.svc"}, "has a certificate that is not trusted (Hostname mismatch", id="other name"
        ),
    ],
)
def test_webhook_that_stops_all_pods_is_one_finding(status, options, cause):
    webhook(status, trusting(status, MISSING if options is None else gate(status, **options)), kind="mutating")
    [found] = status.until(stops_pods, "webhooks", "pod_creation")
    assert found.startswith(f"broken: {DOWN} {cause}")
    assert found.endswith(". So no pod can be created")
    assert "gate" in status.outputs[0]


def test_webhook_that_works(status):
    webhook(status, trusting(status, gate(status)))
    assert status("webhooks", "pod_creation") == []


def end_in_a_shutdown(status, name, *, phase="Failed"):
    """Set the status that kubelet reports."""
    message = "Pod was terminated in response to imminent node shutdown."
    condition = {"type": "DisruptionTarget", "status": "True", "reason": "TerminationByKubelet", "message": message}
    status.cluster.patch(f"{PODS}/{name}/status", {"status": {"phase": phase, "conditions": [condition]}})


def test_webhook_that_refuses_its_own_pods_after_a_shutdown(cluster, status):
    def list_waiting_pods():
        pods = cluster.api.get(PODS, query={"fieldSelector": "status.phase=Pending"})["items"]
        return [pod["metadata"]["name"] for pod in pods]

    def set_webhook(**fields):
        patch = json.dumps({"webhooks": [{"name": "gate.example.com", **fields}]})
        cluster.kubectl("patch", "validatingwebhookconfiguration", "guard", "--patch", patch)

    def is_blocked(found):
        return any("cannot start by itself" in one.what for one in found)

    probes = ("webhooks", "pod_creation", "webhook_pods", "ended_pods")
    client = gate(status, ready=False, listens=False)
    cluster.patch("/api/v1/namespaces/default/services/gate", {"spec": {"selector": {"app": "gate"}}})
    deployment(status, "gate", labels={"part": "webhook"})
    harness.wait_for(list_waiting_pods, description="the pod of the webhook")
    webhook(status, trusting(status, client))
    [starting] = status.until(stops_pods, *probes)
    assert starting.endswith("So no pod can be created"), "its pod exists, and may become ready"

    end_in_a_shutdown(status, *list_waiting_pods())
    [found] = status(*probes)
    assert "It cannot start by itself, because its own pods need the webhook gate.example.com" in found
    assert status.commands == ["kubectl describe validatingwebhookconfiguration guard"]
    assert not list_waiting_pods()

    # The steps of docs/maintenance.md#shut-down-and-start-the-whole-cluster.
    set_webhook(failurePolicy="Ignore")
    status.admits_again()
    cluster.kubectl("rollout", "restart", "deployment", "gate")
    harness.wait_for(list_waiting_pods, description="a new pod of the webhook")

    cluster.kubectl("scale", "deployment", "gate", "--replicas=0")
    harness.wait_for(lambda: not list_waiting_pods(), description="the end of its pods")
    exemption = {"matchExpressions": [{"key": "part", "operator": "DoesNotExist"}]}
    set_webhook(failurePolicy="Fail", objectSelector=exemption)
    status.until(lambda found: stops_pods(found) and not is_blocked(found), *probes)


def test_webhook_that_answers_with_errors(status):
    webhook(status, trusting(status, {"url": f"https://127.0.0.1:{serve(status, '127.0.0.1', code=500)}/secret-path"}))
    [found] = status.until(stops_pods, "webhooks", "pod_creation")
    assert found.startswith('broken: no pod can be created: failed calling webhook "gate.example.com"')
    assert "secret-path" not in found
    assert status.commands == ["kubectl describe validatingwebhookconfiguration guard"]


def test_webhook_that_may_fail_is_a_warning(status):
    webhook(status, MISSING, policy="Ignore")
    assert status("webhooks", "pod_creation") == [f"warning: {DOWN} does not exist"]


def test_webhook_with_a_url_for_other_objects(status):
    port = serve(status, "127.0.0.1", listens=False)
    webhook(status, trusting(status, {"url": f"https://127.0.0.1:{port}/secret-path"}), rules=OTHER_RULES)
    [found] = status("webhooks", "pod_creation")
    assert found.endswith(f"127.0.0.1:{port} does not answer (Connection refused). So the requests that need it fail")


@pytest.mark.parametrize("versions", [["v1"], ["v1", "v2"]])
def test_webhook_for_conversion(status, versions):
    plural, schema = f"things{len(versions)}", {"openAPIV3Schema": {"type": "object"}}
    spec = {
        "group": "example.com",
        "scope": "Cluster",
        "names": {"plural": plural, "kind": plural.capitalize()},
        "versions": [{"name": name, "served": True, "storage": name == "v1", "schema": schema} for name in versions],
        "conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": MISSING}},
    }
    path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
    status.create(path, {"metadata": {"name": f"{plural}.example.com"}, "spec": spec})
    things = f"/apis/example.com/v1/{plural}"
    harness.wait_for(lambda: status.cluster.api.request(things).status == 200, description="the new kind")
    assert status("webhooks") == [], "an operator that was uninstalled leaves such a definition"
    status.create(things, {"apiVersion": "example.com/v1", "kind": plural.capitalize(), "metadata": {"name": "one"}})
    expected = (
        "broken: the webhook things2.example.com (conversion) cannot be called: the Service default/gate does not exist"
    )
    assert [one.partition(". So")[0] for one in status("webhooks")] == [expected] * (len(versions) - 1)


def policy(status, expression):
    spec = {
        "matchConstraints": {"resourceRules": POD_RULES},
        "validations": [{"expression": expression, "message": "not here"}],
    }
    status.stack.callback(status.admits_again)
    status.create(f"{ADMISSION}/validatingadmissionpolicies", {"metadata": {"name": "rule"}, "spec": spec})
    binding = {"metadata": {"name": "rule"}, "spec": {"policyName": "rule", "validationActions": ["Deny"]}}
    status.create(f"{ADMISSION}/validatingadmissionpolicybindings", binding)


def test_policy_is_broken_only_if_it_denies_the_applications_too(status):
    policy(status, "'team' in object.metadata.labels")
    [found] = status.until(bool, "pod_creation")
    assert found.startswith("warning: a plain pod is denied")
    deployment(status, "denied")
    assert status("pod_creation") == [
        "broken: no pod can be created: ValidatingAdmissionPolicy 'rule' with binding 'rule' denied request: not here"
    ]
    assert "not here" in status.outputs[0]
    status.remove("/apis/apps/v1/namespaces/default/deployments/denied")
    deployment(status, "admitted", labels={"team": "shop"})
    assert status("pod_creation") == []


def test_namespace_of_a_webhook_does_not_hide_that_all_others_are_denied(status):
    status.create("/api/v1/namespaces", {"metadata": {"name": "engine"}})
    status.create("/apis/apps/v1/namespaces/engine/deployments", workload("engine"))
    webhook(status, {"service": {"namespace": "engine", "name": "gate"}}, rules=OTHER_RULES)
    policy(status, "request.namespace == 'engine'")
    deployment(status, "denied")
    [found] = status.until(bool, "pod_creation")
    assert found.startswith("broken: no pod can be created")


def test_controller_without_its_rights(cluster, status):
    path = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/system:controller:replicaset-controller"
    status.stack.callback(status.admits_again)
    status.stack.callback(cluster.patch, path, {"subjects": cluster.api.get(path)["subjects"]})
    cluster.patch(path, {"subjects": []})
    harness.wait_for(lambda: _findings.run_checks(status.facts("pod_creation")), description="the refusal")
    [found] = _findings.run_checks(status.facts("pod_creation"))
    assert (get_state(found), "cannot create resource" in found.what) == ("broken", True)
    with pytest.raises(AssertionError, match="cannot create resource"):
        cluster.kubectl(*shlex.split(found.remedy)[1:])


def test_quota_is_a_warning_for_the_workloads_that_it_stops(cluster, status):
    hard = {"hard": {"pods": "0"}}
    status.create("/api/v1/namespaces/default/resourcequotas", {"metadata": {"name": "none"}, "spec": hard})
    cluster.patch("/api/v1/namespaces/default/resourcequotas/none/status", {"status": {**hard, "used": {"pods": "0"}}})
    deployment(status, "web")
    status.create("/apis/apps/v1/namespaces/default/statefulsets", workload("db"))
    found = status.until(
        lambda found: all(any(name in one.what for one in found) for name in ("/web", "/db")), "controllers", later=100
    )
    assert all(one.startswith("warning: no pods are created for ") and "exceeded quota: none" in one for one in found)
    assert status("controllers", "pod_creation") == []


# --- control plane -----------------------------------------------------------------------------------------------------


def test_leader_that_does_not_renew(status):
    lease(status, "kube-controller-manager", ago=5)
    lease(status, "kube-scheduler", ago=60)
    lease(status, "removed-operator", ago=HOUR)
    assert status("leaders") == [
        "broken: kube-scheduler has no working leader: m2 does not renew the Lease, and no other takes it"
    ]
    assert status.commands == ["ansible m2 -m shell -a 'journalctl --unit=kube-scheduler --lines=50'"]


def test_leader_with_a_slow_clock_is_no_finding(cluster, status, monkeypatch):
    lease(status, "kube-controller-manager", ago=0)
    lease(status, "kube-scheduler", ago=HOUR)
    renewal = {"spec": {"renewTime": moment(HOUR - 4, ".000000")}}
    monkeypatch.setattr(_observe.time, "sleep", lambda _seconds: cluster.patch(f"{LEASES}/kube-scheduler", renewal))
    assert status("leaders") == []


def test_aggregated_api_that_was_left_behind(status):
    spec = {"group": "left.example.com", "version": "v1", "groupPriorityMinimum": 100, "versionPriority": 1, **MISSING}
    status.create(
        "/apis/apiregistration.k8s.io/v1/apiservices", {"metadata": {"name": "v1.left.example.com"}, "spec": spec}
    )
    [found] = status.until(bool, "aggregated_apis")
    assert found.startswith("broken: the aggregated API v1.left.example.com does not answer")
    assert "ServiceNotFound" in found
    assert "ServiceNotFound" in status.outputs[0]


def test_dns_without_endpoints(status):
    status.create(
        "/api/v1/namespaces/kube-system/services",
        {"metadata": {"name": "kube-dns"}, "spec": {"ports": [{"port": 53, "protocol": "UDP"}]}},
    )
    assert status("dns") == ["broken: the Service kube-dns has no ready endpoint: it has no selector"]


def test_slow_webhook_is_named_until_it_is_gone(status):
    webhook(status, trusting(status, gate(status, delay=1.2)))
    [found] = status.until(bool, "latency")
    assert found.startswith("warning: the API is slow: the webhook gate.example.com needs ")
    assert "gate.example.com" in status.outputs[0]
    status.remove(f"{ADMISSION}/validatingwebhookconfigurations/guard")
    status.until(lambda found: not found, "latency")


def test_throttled_client_is_named(cluster, status):
    flow_control = "/apis/flowcontrol.apiserver.k8s.io/v1"
    limited = {"nominalConcurrencyShares": 0, "borrowingLimitPercent": 0, "limitResponse": {"type": "Reject"}}
    level = {"metadata": {"name": "none"}, "spec": {"type": "Limited", "limited": limited}}
    status.create(f"{flow_control}/prioritylevelconfigurations", level)
    rule = {
        "subjects": [{"kind": "User", "user": {"name": "greedy"}}],
        "resourceRules": [{"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"], "clusterScope": True}],
    }
    spec = {"priorityLevelConfiguration": {"name": "none"}, "matchingPrecedence": 100, "rules": [rule]}
    status.create(f"{flow_control}/flowschemas", {"metadata": {"name": "greedy"}, "spec": spec})
    stop = threading.Event()

    def send_requests():
        """A request whose body never comes takes the one seat that the level has."""
        context = _client.build_module_context(cluster.access(user="greedy", group="none"))
        while not stop.wait(0.1):
            connection = http.client.HTTPSConnection(cluster.server.removeprefix("https://"), context=context)
            connection.request(
                "POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", headers={"Content-Length": "9"}
            )
            connections.append(connection)

    connections = []
    status.stack.callback(lambda: [connection.close() for connection in connections])
    thread = threading.Thread(target=send_requests, daemon=True)
    thread.start()
    status.stack.callback(thread.join)
    status.stack.callback(stop.set)
    assert status.until(bool, "latency") == [
        "warning: the API throttles the clients of the FlowSchema greedy: requests are rejected with HTTP 429"
    ]
    assert "greedy" in status.outputs[0]


def test_signing_request_that_nothing_signs(cluster, status):
    path = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
    builder = x509.CertificateSigningRequestBuilder(certificates.distinguished_name("anna"))
    pem = builder.sign(certificates.make_key(), hashes.SHA256()).public_bytes(serialization.Encoding.PEM)
    for name in ("approved", "foreign", "issued", "denied", "pending"):
        signer = "example.com/mesh" if name == "foreign" else "kubernetes.io/kube-apiserver-client"
        spec = {"request": base64.b64encode(pem).decode(), "signerName": signer, "usages": ["client auth"]}
        status.create(path, {"metadata": {"name": name}, "spec": spec})
    cluster.kubectl("certificate", "approve", "approved", "foreign", "issued")
    cluster.kubectl("certificate", "deny", "denied")
    certificate = base64.b64encode(cluster.authority.path.read_bytes()).decode()
    cluster.patch(f"{path}/issued/status", {"status": {"certificate": certificate}})
    assert status("signing_requests") == []
    assert status("signing_requests", later=HOUR) == [
        "warning: the approved CertificateSigningRequest approved gets no certificate: "
        "nothing signs for kubernetes.io/kube-apiserver-client, because the masters do not have the CA key",
        "warning: the approved CertificateSigningRequest foreign gets no certificate: "
        "the signer example.com/mesh does not answer",
    ]


# --- external names ----------------------------------------------------------------------------------------------------

NAME_SERVERS = {"NOERROR": "127.78.0.1", "REFUSED": "127.78.0.2", "SERVFAIL": "127.78.0.3", "off": "127.78.0.4"}
DNS_PORT = 1053


def start_coredns(status, corefile, folder):
    """Run the name servers, and for each of them a CoreDNS of the cluster that forwards to it. Return their addresses."""
    # These listen on all addresses.
    corefile = re.sub(r"(?s)\n *health [^}]*}|\n *(ready|prometheus) \S+", "", corefile)
    corefile = corefile.replace("pods insecure", f"kubeconfig {status.cluster.kubeconfig}")
    plugins = corefile[corefile.index("{") + 1 : corefile.rindex("}")]
    addresses = {name: address.replace(".0.", ".1.") for name, address in NAME_SERVERS.items()}
    blocks = []
    for name, address in NAME_SERVERS.items():
        if name != "off":
            blocks.append(f".:{DNS_PORT} {{\nbind {address}\ntemplate ANY ANY {{\nrcode {name}\n}}\n}}\n")
        body = plugins.replace("/etc/resolv.conf", f"{address}:{DNS_PORT}")
        blocks.append(f".:{DNS_PORT} {{\nbind {addresses[name]}{body}}}\n")
    (folder / "Corefile").write_text("".join(blocks))
    command = [unpack(folder), "-conf", folder / "Corefile"]
    process = status.stack.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL))
    status.stack.callback(process.kill)
    for address in addresses.values():
        query = _dns.DnsQuery(address, DNS_PORT, "kubernetes.default.svc.cluster.local", False, "127.77.0.1", _dns.A)
        harness.wait_for(lambda query=query: not _dns.check_query(query), description="CoreDNS")
    return addresses


def test_coredns_with_a_former_name_server(cluster, status, monkeypatch, tmp_path):
    objects = rendered("coredns")
    [config_map], [coredns] = objects["ConfigMap"], objects["Deployment"]
    status.create("/api/v1/namespaces/kube-system/configmaps", config_map)
    status.create("/apis/apps/v1/namespaces/kube-system/deployments", coredns)
    addresses = start_coredns(status, config_map["data"]["Corefile"], tmp_path)
    monkeypatch.setattr(_dns, "PORT", DNS_PORT)
    monkeypatch.setattr(_dns, "TIMEOUT_SECONDS", 1.0)

    def find(*, pod, host):
        """The API accepts no endpoint on the loopback device."""
        endpoint = {"addresses": [addresses[pod]], "nodeName": "w1", "targetRef": {"name": "coredns-1"}}
        slices = [{"ports": [{"protocol": "UDP", "port": DNS_PORT}], "endpoints": [endpoint]}]
        monkeypatch.setattr(_cluster_dns, "list_slices", lambda _context: slices)
        status.name_servers = [NAME_SERVERS[name] for name in host]
        return [get_state(finding) for finding in _findings.run_checks(status.facts("external_dns"))]

    for name in NAME_SERVERS:
        assert find(pod=name, host=[name]) == [], f"the pod is as well off as the host: {name}"
    assert find(pod="off", host=[]) == []
    assert find(pod="NOERROR", host=["REFUSED"]) == []
    assert find(pod="SERVFAIL", host=["NOERROR", "SERVFAIL"]) == []
    assert find(pod="REFUSED", host=["NOERROR"]) == ["broken"]
    assert find(pod="SERVFAIL", host=["REFUSED"]) == ["broken"]
    assert find(pod="off", host=["off", "NOERROR"]) == ["broken"]
    status("external_dns")
    assert status.outputs == ["deployment.apps/coredns restarted\n"]

    policy = {"metadata": {"name": "closed"}, "spec": {"podSelector": {}, "policyTypes": ["Egress"]}}
    status.create("/apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies", policy)
    assert find(pod="SERVFAIL", host=["NOERROR"]) == ["warning"]
    own = config_map["data"]["Corefile"].replace("forward . ", "# forward . ")
    cluster.patch("/api/v1/namespaces/kube-system/configmaps/coredns", {"data": {"Corefile": own}})
    assert find(pod="SERVFAIL", host=["NOERROR"]) == [], "the user does not want external names"


# --- pods --------------------------------------------------------------------------------------------------------------

NO_ADDRESS = 'plugin type="flannel" failed (add): no IP addresses available in range set: 10.244.1.1-10.244.1.254'
FAILED = "FailedCreatePodSandBox"


@pytest.mark.parametrize(
    ("events", "cause", "pod_status", "state"),
    [
        pytest.param([(FAILED, 15), (FAILED, 0)], NO_ADDRESS, {}, "broken", id="again and again"),
        pytest.param([(FAILED, 15), (FAILED, 0)], NO_ADDRESS, {"phase": "Running"}, "broken", id="after a reboot"),
        pytest.param(
            [(FAILED, 15), (FAILED, 0)], 'no runtime for "kata" is configured', {}, "warning", id="fault of the pod"
        ),
        pytest.param([(FAILED, 15)], NO_ADDRESS, {}, "", id="once"),
        pytest.param([(FAILED, 900), (FAILED, 800)], NO_ADDRESS, {}, "", id="long ago"),
        pytest.param([(FAILED, 30), (FAILED, 15), ("Pulling", 2)], NO_ADDRESS, {}, "", id="pulls by now"),
        pytest.param(
            [(FAILED, 15), (FAILED, 0)],
            NO_ADDRESS,
            {"podIP": "10.244.1.2", "podIPs": [{"ip": "10.244.1.2"}]},
            "",
            id="runs by now",
        ),
    ],
)
def test_pod_without_a_sandbox(cluster, status, events, cause, pod_status, state):
    pod = status.create(PODS, {"metadata": {"name": "web"}, "spec": {**SPEC, "nodeName": "w2"}})
    cluster.patch(f"{PODS}/web/status", {"status": pod_status})
    for number, (reason, ago) in enumerate(events):
        event = {
            "metadata": {"name": f"web.{number}"},
            "involvedObject": {"kind": "Pod", **{key: pod["metadata"][key] for key in OBJECT_KEYS}},
            "reason": reason,
            "message": f"Failed to create pod sandbox: rpc error: code = Unknown desc = {cause}",
            **dict.fromkeys(("firstTimestamp", "lastTimestamp"), moment(ago)),
        }
        status.create("/api/v1/namespaces/default/events", event)
    assert status("sandboxes", later=20) == [
        f"{state}: pods get no sandbox on w2, such as default/web: {cause}"
    ] * bool(state)
    assert all(cause in output for output in status.outputs)


def set_pods(status, app, *, ready):
    """Report for the pods of an application what their kubelet would."""
    waiting = {"waiting": {"reason": "CrashLoopBackOff", "message": "back-off 10s"}}
    container = {"name": "web", "image": "web", "imageID": "", "ready": ready, "restartCount": 1}
    condition = {"type": "Ready", "status": str(ready), "lastTransitionTime": moment()}
    pod_status = {
        "phase": "Running",
        "conditions": [condition],
        "containerStatuses": [{**container, "state": {"running": {}} if ready else waiting}],
    }

    def list_pods():
        return status.cluster.api.get(PODS, query={"labelSelector": f"app={app}"})["items"]

    harness.wait_for(list_pods, description=f"the pods of {app}")
    for pod in list_pods():
        status.cluster.patch(f"{PODS}/{pod['metadata']['name']}/status", {"status": pod_status})


def test_application_without_a_ready_pod_is_a_warning(status):
    apps = "/apis/apps/v1/namespaces/default"
    deployment(status, "web")
    status.create(f"{apps}/statefulsets", workload("db"))
    status.create(PODS, {"metadata": {"name": "bare", "labels": {"app": "bare"}}, "spec": SPEC})
    owner = {"apiVersion": "example.com/v1", "kind": "Queue", "name": "mail", "uid": "1", "controller": True}
    for name in ("mail-1", "mail-2"):
        metadata = {"name": name, "labels": {"app": name}, "ownerReferences": [owner]}
        status.create(PODS, {"metadata": metadata, "spec": SPEC})
    # These are not meant to be ready.
    idle = workload("idle")
    status.create(f"{apps}/deployments", {**idle, "spec": {**idle["spec"], "replicas": 0}})
    status.create(PODS, {"metadata": {"name": "task"}, "spec": {**SPEC, "restartPolicy": "OnFailure"}})
    status.create(PODS, {"metadata": {"name": "gated"}, "spec": {**SPEC, "schedulingGates": [{"name": "later"}]}})

    for app in ("web", "db", "bare", "mail-1", "mail-2"):
        set_pods(status, app, ready=False)
    subjects = {symptom.subject for symptom in status.facts("applications").api.symptoms["applications"].symptoms}
    assert subjects == {"Deployment default/web", "StatefulSet default/db", "Pod default/bare", "Queue default/mail"}
    [found] = status("applications")
    assert found.startswith("warning: no pod of ")
    assert found.endswith("is ready: container web: CrashLoopBackOff: back-off 10s")
    assert "CrashLoopBackOff" in status.outputs[0]

    for app in ("web", "db", "bare", "mail-2"):
        set_pods(status, app, ready=True)
    status.until(lambda found: not found, "applications")


def test_daemon_set_counts_only_if_a_node_should_run_it(cluster, status):
    path = "/apis/apps/v1/namespaces/default/daemonsets"
    agent = workload("agent")
    del agent["spec"]["replicas"]
    agent["spec"]["template"]["spec"] = {**SPEC, "nodeSelector": {"example.com/gpu": "yes"}}
    status.create(path, agent)
    harness.wait_for(
        lambda: cluster.api.get(f"{path}/agent")["status"].get("observedGeneration"), description="the controller"
    )
    assert status("applications") == []
    cluster.patch(f"{path}/agent", {"spec": {"template": {"spec": {"nodeSelector": None}}}})
    [found] = status.until(lambda found: bool(found), "applications")
    assert found.startswith("warning: no pod of DaemonSet default/agent is ready: ")


def test_applications_that_a_copy_holds_are_one_warning_with_the_release(cluster, status):
    for key, value in _policies.build_hold(["kube-system/"], created=moment()).items():
        plural = key.split("/")[-2]
        status.create(f"{ADMISSION}/{plural}", json.loads(value))
    bound = {"metadata": {"name": "bound"}, "spec": {**SPEC, "nodeName": "w1"}}
    harness.wait_for(
        lambda: cluster.api.request(f"{PODS}?dryRun=All", method="POST", body=bound).status != 201,
        description="the policy",
    )
    status.start("kube-scheduler")
    cluster.patch("/api/v1/nodes/w1/status", {"status": {"allocatable": {"cpu": "2", "memory": "1Gi", "pods": "9"}}})
    for name in ("web", "shop"):
        deployment(status, name)
    [found] = status.until(
        lambda found: [one.what.endswith(_policies.RELEASE_COMMAND) for one in found] == [True], "applications"
    )
    assert found.startswith("warning: no pod of Deployment default/shop, Deployment default/web is ready")


def test_pods_without_a_node(cluster, status):
    messages = {
        "full": "0/6 nodes are available: 3 Insufficient cpu.",
        "choosy": "0/6 nodes are available: 6 node(s) didn't match.",
    }
    for name, message in messages.items():
        status.create(PODS, {"metadata": {"name": name}, "spec": SPEC})
        cluster.patch(
            f"{PODS}/{name}/status",
            {"status": {"conditions": [{"type": "PodScheduled", "status": "False", "message": message}]}},
        )
    for name, spec in (
        ("unseen", {}),
        ("gated", {"schedulingGates": [{"name": "later"}]}),
        ("foreign", {"schedulerName": "other"}),
    ):
        status.create(PODS, {"metadata": {"name": name}, "spec": {**SPEC, **spec}})
    assert status("scheduling") == []
    assert status("scheduling", later=HOUR) == [
        "broken: no node is found for the pod default/unseen: the scheduler has not processed it",
        f"warning: no node is found for the pod default/full: {messages['full']}",
    ]


def test_claim_without_a_volume_is_blamed_and_not_the_scheduler(cluster, status):
    claims = "/api/v1/namespaces/default/persistentvolumeclaims"
    status.start("kube-scheduler")
    status.start("kube-controller-manager", "--controllers=persistentvolume-binder-controller")
    cluster.patch("/api/v1/nodes/w1/status", {"status": {"allocatable": {"cpu": "2", "memory": "1Gi", "pods": "9"}}})
    storage = {"provisioner": "example.com/disks", "volumeBindingMode": "WaitForFirstConsumer"}
    status.create("/apis/storage.k8s.io/v1/storageclasses", {"metadata": {"name": "disks"}, **storage})
    classes = {"refused": "disks", "ignored": "disks", "unused": "disks", "plain": "", "spare": "", "typo": "discs"}
    created = {}
    for name, storage_class in classes.items():
        size = {"requests": {"storage": "1Gi"}}
        spec = {"accessModes": ["ReadWriteOnce"], "resources": size, "storageClassName": storage_class}
        created[name] = status.create(claims, {"metadata": {"name": name}, "spec": spec})["metadata"]
    for name in ("refused", "ignored", "plain"):
        volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": name}}]
        status.create(PODS, {"metadata": {"name": name}, "spec": {**SPEC, "volumes": volumes}})
    event = {
        "metadata": {"name": "refused.1"},
        "involvedObject": {"kind": "PersistentVolumeClaim", **{key: created["refused"][key] for key in OBJECT_KEYS}},
        "reason": "ProvisioningFailed",
        "message": 'failed to provision volume: pods "helper" is forbidden: violates PodSecurity',
        **dict.fromkeys(("firstTimestamp", "lastTimestamp"), moment()),
    }
    status.create("/api/v1/namespaces/default/events", event)
    assert status("volumes", "scheduling") == []

    def list_causes(found):
        prefix = "warning: no volume is provisioned for the claim default/"
        return dict(one.removeprefix(prefix).split(": ", 1) for one in found)

    def is_settled(found):
        return sum(one.name == "volumes" for one in found) == 3 and len(found) == 3

    causes = list_causes(status.until(is_settled, "volumes", "scheduling", later=HOUR))
    assert sorted(causes) == ["ignored", "plain", "refused"]
    assert causes["refused"] == event["message"]
    assert "example.com/disks" in causes["ignored"]
    assert "no storage class is set" in causes["plain"]
    assert "conditions" not in cluster.api.get(f"{PODS}/refused")["status"], "the scheduler waits for the volume"
    causes = list_causes(status.until(lambda found: any("/typo" in one.what for one in found), "volumes", later=90))
    assert causes["typo"] == 'storageclass.storage.k8s.io "discs" not found'


def test_pods_that_do_not_return_after_a_shutdown(cluster, status):
    owner = {"apiVersion": "example.com/v1", "kind": "Database", "name": "db", "uid": "1", "controller": True}
    for name, metadata, restart, phase in (
        ("crashed", {}, "Always", "Failed"),
        ("graceful", {}, "Always", "Succeeded"),
        ("task", {}, "Never", "Succeeded"),
        ("owned", {"ownerReferences": [owner]}, "Always", "Failed"),
        ("running", {}, "Always", "Running"),
    ):
        status.create(PODS, {"metadata": {"name": name, **metadata}, "spec": {**SPEC, "restartPolicy": restart}})
        end_in_a_shutdown(status, name, phase=phase)
    assert status("ended_pods") == [
        "warning: no controller replaces the ended pod default/crashed, default/graceful: "
        "Pod was terminated in response to imminent node shutdown. See docs/maintenance.md#applications-do-not-return"
    ]
    # The step of this page.
    for name in ("crashed", "graceful"):
        manifest = cluster.kubectl("get", "pod", name, "--output=yaml")
        cluster.kubectl("replace", "--force", "--filename=-", stdin=manifest)
        assert cluster.api.get(f"{PODS}/{name}")["status"]["phase"] == "Pending"
    assert status("ended_pods") == []


def test_objects_that_hang_in_terminating(cluster, status):
    held = {"finalizers": ["example.com/hold"]}
    status.create("/api/v1/namespaces", {"metadata": {"name": "old"}})
    status.create("/api/v1/namespaces/old/secrets", {"metadata": {"name": "held", **held}})
    status.create("/api/v1/namespaces/default/configmaps", {"metadata": {"name": "held", **held}})
    status.create(PODS, {"metadata": {"name": "held", **held}, "spec": SPEC})
    status.create(PODS, {"metadata": {"name": "running", **held}, "spec": {**SPEC, "nodeName": "w1"}})
    status.create(
        PODS,
        {"metadata": {"name": "patient"}, "spec": {**SPEC, "nodeName": "w1", "terminationGracePeriodSeconds": HOUR}},
    )
    for path in ("/api/v1/namespaces/old", "/api/v1/namespaces/default/configmaps/held", PODS):
        cluster.api.request(path, method="DELETE")
    assert status("terminating") == []
    found = status.until(lambda found: any("Some content" in one.what for one in found), "terminating", later=600)
    assert sorted(one.removeprefix("warning: ").partition(" in 1 resource")[0] for one in found) == [
        "ConfigMap default/held hangs in Terminating: nothing removes the finalizer example.com/hold",
        "Namespace old hangs in Terminating: Some content in the namespace has finalizers remaining: example.com/hold",
        "Pod default/held hangs in Terminating: nothing removes the finalizer example.com/hold",
        "Pod default/running hangs in Terminating: the kubelet of w1 has not confirmed the end of its containers",
    ]
    assert sum("example.com/hold" in output for output in status.outputs) >= 3


class Velero:
    """Writes what Velero would. The scenario volumes has the real one."""

    VERSIONS = (
        ("Backup", "v1"),
        ("BackupStorageLocation", "v1"),
        ("DataUpload", "v2alpha1"),
        ("PodVolumeBackup", "v1"),
        ("Schedule", "v1"),
    )

    def __init__(self, status):
        self.status = status

    def install(self):
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        for kind, version in self.VERSIONS:
            plural = f"{kind.lower()}s"
            spec = {
                "group": "velero.io",
                "scope": "Namespaced",
                "names": {"kind": kind, "plural": plural},
                "versions": [{"name": version, "served": True, "storage": True, "schema": schema}],
            }
            definition = {"metadata": {"name": f"{plural}.velero.io"}, "spec": spec}
            self.status.cluster.api.request(
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", method="POST", body=definition
            )
        self.status.cluster.kubectl("wait", "--for=condition=Established", "crd", "--all")
        self.create("Schedule", "daily", phase="Enabled")

    def create(self, kind, name, *, labels=None, spec=None, **state):
        metadata = {"name": name, "labels": {f"velero.io/{key}": value for key, value in (labels or {}).items()}}
        version = f"velero.io/{dict(self.VERSIONS)[kind]}"
        body = {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec or {}, "status": state}
        return self.status.create(f"/apis/{version}/namespaces/default/{kind.lower()}s", body)["metadata"]["uid"]

    def back_up(self, name, copies, *, days, phase="Completed", copy_kind="PodVolumeBackup", **state):
        """`copies` has the phase of each copy, by the UID of its claim."""
        start = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(examples.NOW - days * 24 * HOUR))
        uid = self.create("Backup", name, labels={"schedule-name": "daily"}, phase=phase, startTimestamp=start, **state)
        for claim, result in copies.items():
            labels = {"backup-uid": uid, "pvc-uid": claim}
            self.create(copy_kind, f"{name}-{claim}", labels=labels, phase=result, startTimestamp=start)


def create_claim(status, name, *, phase="Bound", source=None, **metadata):
    path = "/api/v1/namespaces/default/persistentvolumeclaims"
    spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    if source:
        volume = {"accessModes": spec["accessModes"], "capacity": {"storage": "1Gi"}, **source}
        status.create("/api/v1/persistentvolumes", {"metadata": {"name": name}, "spec": volume})
        spec["volumeName"] = name
    claim = status.create(path, {"metadata": {"name": name, **metadata}, "spec": spec})
    status.cluster.patch(f"{path}/{name}/status", {"status": {"phase": phase}})
    return claim["metadata"]["uid"]


def test_volumes_without_velero_get_only_a_note(status):
    create_claim(status, "data")
    create_claim(status, "unused", phase="Pending")
    create_claim(status, "cache", labels={"velero.io/exclude-from-backup": "true"})
    create_claim(status, "scratch", ownerReferences=[{"apiVersion": "v1", "kind": "Pod", "name": "web", "uid": "1"}])
    report = _report.build_report(status.facts("volume_backups"))
    assert (report["state"], report["unchecked"]) == ("healthy", [])
    assert [note["what"] for note in report["notes"] if note["category"] == "backups"] == [
        "no backup is known of the data in the claim default/data. See docs/volumes.md"
    ]


def test_each_volume_needs_a_recent_copy_whatever_the_backup_reports(status):
    velero = Velero(status)
    velero.install()
    saved, skipped, broken, lost = (create_claim(status, name) for name in ("saved", "skipped", "broken", "lost"))
    velero.back_up("first", {saved: "Completed", skipped: "Completed"}, days=9)
    velero.back_up("second", {saved: "Completed", broken: "Failed"}, days=2, phase="PartiallyFailed")
    velero.back_up("third", {lost: "Completed"}, days=1, phase="Failed")
    velero.back_up("no-dump", {lost: "Completed"}, days=1, phase="PartiallyFailed", hookStatus={"hooksFailed": 1})
    velero.back_up("last", {}, days=0)
    assert status("volume_backups") == [
        "warning: Velero has no backup of the claim default/broken, default/lost",
        "warning: Velero has not saved the claim default/skipped for 9 days",
    ]
    assert set(status.commands) == {"velero --namespace=default backup create --from-schedule=daily --wait"}


def test_records_get_the_time_of_each_claim_from_one_probe(status):
    velero = Velero(status)
    velero.install()
    velero.back_up("last", {create_claim(status, "saved"): "Completed"}, days=0)
    create_claim(status, "skipped")
    question = {"servers": {"m1": status.cluster.server}, "gather": [], "symptoms": True, "probes": ["volume_backups"]}
    [result] = status.cluster.run_playbook("cluster_info", **question)["symptoms"].values()
    times = _volume_times.select_oldest(result, now=int(examples.NOW) + 1)
    assert times == {"default/skipped": 0, "default/saved": examples.NOW}


CSI = {"csi": {"driver": "disks.example.com", "volumeHandle": "disk"}}
NO_BACKUP_OF_DISK = "warning: Velero has no backup of the claim default/disk"


def test_snapshot_of_one_claim_hides_no_other(status):
    velero = Velero(status)
    velero.install()
    create_claim(status, "disk", source=CSI)
    create_claim(status, "share", source={"nfs": {"server": "nfs.example.com", "path": "/data"}})
    velero.back_up("last", {}, days=0, csiVolumeSnapshotsCompleted=1, backupItemOperationsCompleted=2)
    report = _report.build_report(status.facts("volume_backups"))
    assert [one["what"] for one in report["findings"]] == ["Velero has no backup of the claim default/share"]
    assert [one["what"] for one in report["unchecked"]] == [
        "the backups of volumes (whether snapshots have the claim default/disk)"
    ]

    create_claim(status, "other-disk", source=CSI)
    velero.back_up("earlier", {}, days=1, csiVolumeSnapshotsCompleted=1)
    assert status("volume_backups")[0] == (
        "warning: Velero's last backups have snapshots of at most 1 of the claims default/disk, default/other-disk"
    )


@pytest.mark.parametrize(
    ("backup", "expected"),
    [
        pytest.param({"spec": {"includedNamespaces": ["def*"]}}, [], id="it may have one"),
        pytest.param({"spec": {"includedNamespaces": ["shop"]}}, [NO_BACKUP_OF_DISK], id="other namespace"),
        pytest.param({"spec": {"excludedNamespaces": ["default"]}}, [NO_BACKUP_OF_DISK], id="excluded namespace"),
        pytest.param({"completionTimestamp": "2020-01-01T00:00:00Z"}, [NO_BACKUP_OF_DISK], id="newer claim"),
        pytest.param({"phase": "Deleting"}, [NO_BACKUP_OF_DISK], id="unusable backup"),
        pytest.param({"days": 9}, ["warning: Velero has not saved the claim default/disk for 9 days"], id="old backup"),
    ],
)
def test_backup_that_cannot_have_a_recent_snapshot_of_a_claim(status, backup, expected):
    velero = Velero(status)
    velero.install()
    create_claim(status, "disk", source=CSI)
    velero.back_up("last", {}, **{"days": 0, "csiVolumeSnapshotsCompleted": 1, **backup})
    assert status("volume_backups") == expected


def test_snapshots_whose_data_is_moved_name_their_claims(status):
    velero = Velero(status)
    velero.install()
    moved, failed = (create_claim(status, name, source=CSI) for name in ("moved", "disk"))
    moves = {"copy_kind": "DataUpload", "spec": {"snapshotMoveData": True}, "backupItemOperationsCompleted": 1}
    velero.back_up("last", {moved: "Completed", failed: "Failed"}, days=0, **moves)
    assert status("volume_backups") == [NO_BACKUP_OF_DISK]
    assert _report.build_report(status.facts("volume_backups"))["unchecked"] == []


def create_user_of_claim(status, name, claim, *, excludes=None, phase="Running"):
    """Create a pod that has the claim as its volume data."""
    annotations = {"backup.velero.io/backup-volumes-excludes": excludes} if excludes else {}
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}]
    status.create(PODS, {"metadata": {"name": name, "annotations": annotations}, "spec": {**SPEC, "volumes": volumes}})
    status.cluster.patch(f"{PODS}/{name}/status", {"status": {"phase": phase}})


def test_volume_needs_no_copy_if_all_its_pods_exclude_it(status):
    velero = Velero(status)
    velero.install()
    claims = {name: create_claim(status, name) for name in ("cache", "formerly-saved", "shared", "spaced", "typo")}
    velero.back_up("first", {claims["formerly-saved"]: "Completed"}, days=9)
    velero.back_up("last", {}, days=0)
    create_user_of_claim(status, "cache", "cache", excludes="tmp,data")
    create_user_of_claim(status, "migration", "cache", phase="Succeeded")
    create_user_of_claim(status, "job", "formerly-saved", excludes="data", phase="Succeeded")
    create_user_of_claim(status, "reader", "shared", excludes="data")
    create_user_of_claim(status, "writer", "shared")
    create_user_of_claim(status, "spaced", "spaced", excludes="tmp, data")
    create_user_of_claim(status, "typo", "typo", excludes="typo")
    assert status("volume_backups") == [
        "warning: Velero has no backup of the claim default/shared, default/spaced, default/typo"
    ]


def test_label_of_a_claim_is_reported_while_velero_copies_its_files(status):
    velero = Velero(status)
    velero.install()
    labels = {"velero.io/exclude-from-backup": "true"}
    claims = {name: create_claim(status, name, labels=labels) for name in ("copied", "mended", "unused", "skipped")}
    del claims["skipped"]
    velero.back_up("last", dict.fromkeys(claims.values(), "Completed"), days=0)
    create_user_of_claim(status, "copied", "copied")
    create_user_of_claim(status, "mended", "mended", excludes="data")
    create_user_of_claim(status, "skipped", "skipped")
    assert status("volume_backups") == [
        "warning: the claim default/copied has the label velero.io/exclude-from-backup, "
        "but Velero still copies its files, and cannot restore the claim"
    ]
    assert status.commands == ["See docs/volumes.md#leave-a-volume-out"]


def test_what_keeps_velero_from_making_safe_backups(status):
    velero = Velero(status)
    velero.install()
    velero.back_up("newer", {}, days=1, phase="Failed", failureReason="the bucket is full")
    velero.back_up("older", {}, days=2)
    velero.back_up("running", {}, days=0, phase="InProgress")
    velero.create("Schedule", "typo", phase="FailedValidation", validationErrors=["expected 5 fields"])
    velero.create("BackupStorageLocation", "default", phase="Unavailable", message="access denied")
    secret = {"metadata": {"name": "velero-repo-credentials"}, "stringData": {"repository-password": "static-passw0rd"}}
    status.create("/api/v1/namespaces/default/secrets", secret)
    assert status("volume_backups") == [
        "warning: the repository password of Velero is its public default, so whoever reads the bucket can read the volumes",
        "warning: Velero's storage location default is unavailable: access denied",
        "warning: Velero's backup newer has failed: the bucket is full",
        "warning: Velero's schedule typo is invalid: expected 5 fields",
    ]
    assert "access denied" in status.outputs[0]
