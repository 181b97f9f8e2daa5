"""A real API server with its controllers and the collection's Pod Security. What would run in pods is simulated."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import yaml

from tests.integration.api import harness

from .backends import Backend

NODE = "node"
SERVICE_NETWORK = "127.78.0.0/16"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
FURTHER_CONTROLLERS = (
    "endpointslice",
    "garbage-collector",
    "job",
    "persistentvolumeclaim-protection",
    "serviceaccount",
    "statefulset",
    "ttl-after-finished",
)

Object = dict[str, Any]


@contextlib.contextmanager
def start(folder: Path) -> Iterator[harness.Cluster]:
    authority = harness.Authority(folder / "pki")
    api_flags = [
        f"--admission-control-config-file={_write_admission_config(folder)}",
        "--allow-privileged=true",
        f"--service-cluster-ip-range={SERVICE_NETWORK}",
    ]
    controllers = ",".join([harness.CONTROLLERS, *(f"{name}-controller" for name in FURTHER_CONTROLLERS)])
    flags = [f"--controllers={controllers}"]
    with harness.start_cluster(folder, authority=authority, api_flags=api_flags, controller_flags=flags) as cluster:
        cluster.create_node(NODE)
        cluster.patch(f"/api/v1/nodes/{NODE}", {"metadata": {"labels": {"kubernetes.io/os": "linux"}}})
        with Simulator(cluster, authority):
            yield cluster


def _write_admission_config(folder: Path) -> Path:
    role = harness.ROOT / "roles/masters"
    defaults = yaml.safe_load((role / "defaults/main.yml").read_text(encoding="utf-8"))
    policies = yaml.safe_load((role / "vars/main/policies.yml").read_text(encoding="utf-8"))
    pod_security = policies["__masters_admission_plugin_config"]["PodSecurity"]
    pod_security["defaults"]["enforce"] = defaults["masters_pod_security_level"]
    pod_security["exemptions"]["namespaces"] = defaults["masters_pod_security_exempt_namespaces"]
    plugins = [{"name": "PodSecurity", "configuration": pod_security}]
    path = folder / "admission.json"
    path.write_text(json.dumps({**policies["__masters_admission_config"], "plugins": plugins}), encoding="utf-8")
    return path


class Simulator:
    """Does the work of a kubelet, a provisioner, a load balancer, an ingress controller and a CA injector."""

    def __init__(self, cluster: harness.Cluster, authority: harness.Authority) -> None:
        self._api = cluster.api
        self._authority = authority
        self._bundle = base64.b64encode(authority.path.read_bytes()).decode()
        self._stopped = threading.Event()
        self._lock = threading.Lock()
        self._addresses: dict[str, str] = {}
        self._called_ports: set[tuple[str, int]] = set()
        self._backends: dict[tuple[str, int], Backend] = {}

    def __enter__(self) -> None:
        handlers = {
            "/api/v1/pods": self._run_pod,
            "/api/v1/persistentvolumeclaims": self._bind_claim,
            "/api/v1/services": self._expose_service,
            "/apis/gateway.networking.k8s.io/v1/gatewayclasses": self._accept_class,
            "/apis/apiregistration.k8s.io/v1/apiservices": self._serve_api,
            f"{ADMISSION}/mutatingwebhookconfigurations": self._serve_webhooks,
            f"{ADMISSION}/validatingwebhookconfigurations": self._serve_webhooks,
            CRDS: self._serve_conversion,
        }
        for collection, handler in handlers.items():
            threading.Thread(target=self._follow, args=(collection, handler), daemon=True).start()

    def __exit__(self, *_error: object) -> None:
        self._stopped.set()
        for backend in self._backends.values():
            backend.stop()

    def _follow(self, collection: str, handler: Callable[[str, Object], None]) -> None:
        """Call the handler for each change. If its request meets a newer object, the next change repeats it."""
        prefix, _slash, plural = collection.rpartition("/")
        while not self._stopped.wait(1):
            with contextlib.suppress(ConnectionError, TimeoutError, http.client.HTTPException):
                for item in self._watch(collection):
                    metadata = item["metadata"]
                    scope = f"/namespaces/{metadata['namespace']}" if "namespace" in metadata else ""
                    handler(f"{prefix}{scope}/{plural}/{metadata['name']}", item)

    def _watch(self, collection: str) -> Iterator[Object]:
        with contextlib.closing(self._api.connection(timeout=600)) as connection:
            connection.request("GET", f"{collection}?watch=true")
            response = connection.getresponse()
            # A kind may not be defined yet.
            while response.status == 200 and (line := response.readline()) and not self._stopped.is_set():
                event = json.loads(line)
                if event["type"] in ("ADDED", "MODIFIED"):
                    yield event["object"]

    def _send(self, method: str, path: str, body: Object) -> None:
        query = {} if method == "DELETE" else {"fieldManager": "simulator"}
        if self._api.request(path, method=method, body=body, query=query).status >= 429:
            raise ConnectionError("The API server is busy, so the watch begins again.")

    def _set_status(self, path: str, item: Object, **status: Any) -> None:
        self._send("PUT", f"{path}/status", {**item, "status": {**item["status"], **status}})

    def _run_pod(self, path: str, pod: Object) -> None:
        if pod["metadata"].get("deletionTimestamp"):
            # A StatefulSet may already have a new pod with this name.
            self._send("DELETE", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": pod["metadata"]["uid"]}})
        elif not pod["spec"].get("nodeName"):
            binding = {"metadata": {"name": pod["metadata"]["name"]}, "target": {"kind": "Node", "name": NODE}}
            self._send("POST", f"{path}/binding", binding)
        elif pod["status"]["phase"] == "Pending" and pod["spec"]["restartPolicy"] == "Always":
            self._set_status(path, pod, phase="Running", podIP="192.0.2.1", conditions=[_build_condition("Ready")])
        elif pod["status"]["phase"] == "Pending":
            self._set_status(path, pod, phase="Succeeded")

    def _bind_claim(self, path: str, claim: Object) -> None:
        if claim["status"]["phase"] == "Pending":
            self._set_status(path, claim, phase="Bound")

    def _expose_service(self, path: str, service: Object) -> None:
        with self._lock:
            self._addresses[_format_host(service["metadata"])] = service["spec"].get("clusterIP", "None")
            self._start_backends()
        if service["spec"]["type"] == "LoadBalancer" and not service["status"]["loadBalancer"]:
            self._set_status(path, service, loadBalancer={"ingress": [{"ip": "192.0.2.240"}]})

    def _accept_class(self, path: str, gateway_class: Object) -> None:
        if gateway_class["status"]["conditions"][0]["status"] != "True":
            self._set_status(path, gateway_class, conditions=[_build_condition("Accepted")])

    def _serve_api(self, path: str, api_service: Object) -> None:
        self._serve(path, api_service, [api_service["spec"]])

    def _serve_webhooks(self, path: str, configuration: Object) -> None:
        self._serve(path, configuration, [webhook["clientConfig"] for webhook in configuration.get("webhooks", [])])

    def _serve_conversion(self, path: str, definition: Object) -> None:
        webhook = definition["spec"]["conversion"].get("webhook")
        if webhook:
            self._serve(path, definition, [webhook["clientConfig"]])

    def _serve(self, path: str, item: Object, client_configs: list[Object]) -> None:
        """Answer at the Services that an object names, and inject the CA into it."""
        has_changed = False
        for config in client_configs:
            if not config.get("service"):
                continue
            with self._lock:
                self._called_ports.add((_format_host(config["service"]), config["service"]["port"]))
                self._start_backends()
            if config.get("caBundle") != self._bundle and not config.get("insecureSkipTLSVerify"):
                config["caBundle"] = self._bundle
                has_changed = True
        if has_changed:
            self._send("PUT", path, item)

    def _start_backends(self) -> None:
        for host, port in self._called_ports:
            address = self._addresses.get(host, "None")
            if address != "None" and (address, port) not in self._backends:
                self._backends[address, port] = Backend(address, port, name=host, authority=self._authority)


def _format_host(service: Object) -> str:
    return f"{service['name']}.{service['namespace']}.svc"


def _build_condition(kind: str) -> Object:
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    return {"type": kind, "status": "True", "reason": kind, "message": "", "lastTransitionTime": now}
