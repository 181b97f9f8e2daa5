"""Runs etcd, an API server and controllers as processes on this machine.

There are no kubelets and no containers. The tests create nodes and pods, and set their status.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
import os
import socket
import ssl
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml
from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID

from ansible_collections.quorate.kubernetes.lab import paths as lab_paths
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority
from lab.versions import CURRENT
from tests import certificates
from tests.cluster.api import Api
from tests.integration.module_process import run_module

ROOT = Path(__file__).resolve().parents[3]
VERSIONS = CURRENT
PROGRAMS = (
    ("etcd", "etcd"),
    ("kubernetes", "kube-apiserver"),
    ("kubernetes", "kube-controller-manager"),
    ("kubernetes", "kubectl"),
)
CONTROLLERS = (
    "deployment-controller,replicaset-controller,disruption-controller,namespace-controller,daemonset-controller"
)


def program(package: str, name: str) -> Path:
    """Path of a program that the lab has built."""
    machine = {"x86_64": "amd64", "aarch64": "arm64"}[os.uname().machine]
    return lab_paths.cache().artifacts / package / VERSIONS[package] / machine / name


# --- certificates ------------------------------------------------------------------------------------------------------


class Authority:
    """The CA of the cluster, with the file layout of pki_directory."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.key = certificates.make_key()
        self.name = certificates.distinguished_name("kubernetes-ca")
        extensions = [x509.BasicConstraints(True, None), certificates.CA_KEY_USAGE]
        self.certificate = certificates.build_certificate(
            self.name,
            self.key.public_key(),
            issuer=self.name,
            signing_key=self.key,
            validity=_validity(),
            critical=extensions,
            noncritical=certificates.key_identifiers(self.key, signing_key=self.key),
        )
        (folder / "kubernetes").mkdir(parents=True)
        self.path = folder / "kubernetes/ca.crt"
        self.path.write_bytes(certificates.certificate_pem(self.certificate))
        (folder / "kubernetes/ca.key").write_bytes(_pem(self.key))

    def issue(
        self, file: str, *, common_name: str, organization: str = "", address: str = "", host: str = ""
    ) -> tuple[Path, Path]:
        """Write a certificate and its key. Return their paths."""
        key = certificates.make_key()
        extensions: list[x509.ExtensionType] = [
            x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH])
        ]
        if address:
            extensions.append(certificates.alternative_names(address))
        elif host:
            extensions.append(x509.SubjectAlternativeName([x509.DNSName(host)]))
        subject = certificates.distinguished_name(common_name, organization)
        certificate = certificates.build_certificate(
            subject,
            key.public_key(),
            issuer=self.name,
            signing_key=self.key,
            validity=_validity(),
            noncritical=[*extensions, *certificates.key_identifiers(key, signing_key=self.key)],
        )
        paths = self.folder / f"{file}.crt", self.folder / f"{file}.key"
        paths[0].write_bytes(certificates.certificate_pem(certificate))
        paths[1].write_bytes(_pem(key))
        return paths


def _validity() -> certificates.Validity:
    return certificates.around_now(minutes_before=5, hours_after=24)


def _pem(key: ec.EllipticCurvePrivateKey) -> bytes:
    return certificates.key_pem(key, serialization.PrivateFormat.TraditionalOpenSSL)


# --- the cluster -------------------------------------------------------------------------------------------------------


@dataclass
class Cluster:
    """A running API server. Tests check it with kubectl or plain requests, independently of the modules."""

    folder: Path
    server: str
    kubeconfig: Path
    etcd: str

    def kubectl(self, *arguments: str, stdin: str = "", check: bool = True) -> str:
        command = [str(program("kubernetes", "kubectl")), "--kubeconfig", str(self.kubeconfig), *arguments]
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False, timeout=60)
        assert done.returncode == 0 or not check, done.stderr
        return done.stdout

    @functools.cached_property
    def api(self) -> Api:
        """A client for frequent requests. Each start of kubectl needs a tenth of a second of processor time."""
        pki = self.folder / "pki"
        context = ssl.create_default_context(cafile=pki / "kubernetes/ca.crt")
        context.load_cert_chain(pki / "admin.crt", pki / "admin.key")
        return Api(server=self.server, context=context)

    def patch(self, path: str, patch: dict[str, Any]) -> None:
        response = self.api.request(
            path, method="PATCH", body=patch, headers={"Content-Type": "application/merge-patch+json"}
        )
        assert response.status == 200, response.text

    def get(self, *arguments: str) -> Any:
        """An object or a list from kubectl get. None if it does not exist."""
        return json.loads(self.kubectl("get", *arguments, "--output", "json", "--ignore-not-found") or "null")

    def create(self, *objects: dict[str, Any]) -> None:
        self.kubectl(
            "create", "--filename", "-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
        )

    def create_node(self, name: str, *, ready: bool = True, version: str = "v1.37.1") -> None:
        """Create a node, and set the status that its kubelet would report."""
        response = self.api.request("/api/v1/nodes", method="POST", body={"metadata": {"name": name}})
        assert response.status == 201, response.text
        # The controller that removes this taint of new nodes does not run here, because it needs leases.
        self.patch(f"/api/v1/nodes/{name}", {"spec": {"taints": None}})
        self.set_node_status(name, ready=ready, version=version)

    def set_node_status(self, name: str, *, ready: bool, version: str = "v1.37.1") -> None:
        condition = {"type": "Ready", "status": str(ready), "reason": "KubeletReady" if ready else "KubeletNotReady"}
        condition["message"] = "kubelet is posting ready status" if ready else "cni plugin not initialized"
        status = {"conditions": [condition], "nodeInfo": {"kubeletVersion": version}}
        self.patch(f"/api/v1/nodes/{name}/status", {"status": status})

    def set_pod_running(self, name: str, namespace: str) -> None:
        """Set the status that a kubelet would report for a running pod."""
        status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
        self.patch(f"/api/v1/namespaces/{namespace}/pods/{name}/status", {"status": status})

    def access(self, *, user: str = "quorate:installer", group: str = "system:masters") -> dict[str, Any]:
        """The arguments of a module that connect it to the API server."""
        pair = _authority.AuthorityStore(str(self.folder / "pki")).issue(
            authority="kubernetes", common_name=user, organizations=[group], minutes=30
        )
        return {"server": self.server, "ca": None, "identity": dataclasses.asdict(pair)}

    def client(self) -> _client.Client:
        """The API client of the modules."""
        return _client.build_module_client(self.access())

    def run_module(self, module: str, *, check_mode: bool = False, **arguments: Any) -> dict[str, Any]:
        """Run a module against this cluster, without its action plugin. Return its result."""
        parameters = {**self.access(), **arguments}
        if module == "manifests":
            parameters["documents"] = json.dumps(parameters.pop("objects"))
        return run_module(module, check=check_mode, arguments=parameters)

    def run_playbook(self, module: str, *, check_mode: bool = False, **arguments: Any) -> dict[str, Any]:
        """Run a module and its action plugin with ansible-playbook. Return its result, with the text that Ansible printed as output."""
        parameters = {"server": self.server, "pki_directory": str(self.folder / "pki"), **arguments}
        task = {"name": "Run the module", f"quorate.kubernetes.{module}": parameters, "ignore_errors": True}
        play = {"hosts": "localhost", "gather_facts": False, "connection": "local", "tasks": [task]}
        playbook = self.folder / "play.yml"
        playbook.write_text(yaml.safe_dump([play]), encoding="utf-8")
        command = ["ansible-playbook", "--diff", *(["--check"] if check_mode else []), "-vvv", str(playbook)]
        record = self.folder / "outcome.json"
        record.unlink(missing_ok=True)
        environment = {
            **os.environ,
            "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
            "ANSIBLE_CALLBACK_PLUGINS": str(ROOT / "tests/callbacks"),
            "RECORD_RESULTS": str(record),
        }
        done = subprocess.run(
            command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False, timeout=180
        )
        assert done.returncode == 0, done.stdout + done.stderr
        outcome: dict[str, Any] = json.loads(record.read_text(encoding="utf-8"))
        return {**outcome, "output": done.stdout + done.stderr}


class SimulatedKubelets:
    """Simulates the scheduler and kubelets for the pods of a namespace: binds pods to nodes, sets them running, and deletes terminated ones."""

    def __init__(self, cluster: Cluster, namespace: str, *, nodes: list[str]) -> None:
        self._cluster = cluster
        self._namespace = namespace
        self._nodes = nodes
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._update_pods, daemon=True)

    def __enter__(self) -> SimulatedKubelets:
        self._thread.start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._stop.set()
        self._thread.join()

    def _update_pods(self) -> None:
        while not self._stop.wait(0.2):
            # A request fails if its pod changes at the same time. The next iteration tries again.
            with contextlib.suppress(AssertionError):
                for pod in self._cluster.api.get(f"/api/v1/namespaces/{self._namespace}/pods")["items"]:
                    self._update_pod(pod)

    def _update_pod(self, pod: dict[str, Any]) -> None:
        name, namespace = pod["metadata"]["name"], pod["metadata"]["namespace"]
        node = pod["spec"].get("nodeName")
        if not node:
            self._bind(name, namespace, pod["spec"].get("affinity"))
        elif node in self._nodes and pod["metadata"].get("deletionTimestamp"):
            self._cluster.api.request(
                f"/api/v1/namespaces/{namespace}/pods/{name}", method="DELETE", body={"gracePeriodSeconds": 0}
            )
        elif node in self._nodes and pod["status"].get("phase") == "Pending":
            self._cluster.set_pod_running(name, namespace)

    def _bind(self, name: str, namespace: str, affinity: dict[str, Any] | None) -> None:
        if affinity and "nodeAffinity" in affinity:
            # The DaemonSet controller creates a pod for each node. This affinity names the node.
            terms = affinity["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"]
            nodes = [node for node in terms[0]["matchFields"][0]["values"] if node in self._nodes]
        else:
            nodes = [
                node
                for node in self._nodes
                if not self._cluster.api.get(f"/api/v1/nodes/{node}")["spec"].get("unschedulable")
            ]
        if nodes:
            target = {"apiVersion": "v1", "kind": "Node", "name": nodes[0]}
            binding = {
                "apiVersion": "v1",
                "kind": "Binding",
                "metadata": {"name": name, "namespace": namespace},
                "target": target,
            }
            self._cluster.api.request(
                f"/api/v1/namespaces/{namespace}/pods/{name}/binding", method="POST", body=binding
            )


def wait_for(condition: Callable[[], bool], *, description: str, timeout: float = 60.0) -> None:
    end = time.monotonic() + timeout
    while not condition():
        assert time.monotonic() < end, f"{description}: not within {timeout:g} s"
        time.sleep(0.2)


@contextlib.contextmanager
def run_scheduler(cluster: Cluster) -> Iterator[None]:
    flags = [f"--kubeconfig={cluster.kubeconfig}", "--leader-elect=false", "--secure-port=0"]
    with _process(cluster.folder, [str(program("kubernetes", "kube-scheduler")), *flags]):
        yield


@contextlib.contextmanager
def start_cluster(
    folder: Path,
    *,
    authority: Authority | None = None,
    api_flags: Sequence[str] = (),
    controller_flags: Sequence[str] = (),
) -> Iterator[Cluster]:
    """Start etcd, the API server and the controllers. Stop them at the end. The flags replace those of the harness."""
    authority = authority or Authority(folder / "pki")
    client, peer, port = (_free_port() for _number in range(3))
    server = f"https://127.0.0.1:{port}"
    kubeconfig = _kubeconfig(authority, server, folder / "admin.kubeconfig")
    running = Cluster(folder, server, kubeconfig, f"http://127.0.0.1:{client}")
    with contextlib.ExitStack() as stack:
        stack.enter_context(_process(folder, _etcd(folder, client, peer)))
        stack.enter_context(_process(folder, [*_api_server(authority, client, port), *api_flags]))
        wait_for(lambda: running.kubectl("get", "--raw", "/readyz", check=False) == "ok", description="kube-apiserver")
        stack.enter_context(_process(folder, [*_controllers(kubeconfig), *controller_flags]))
        yield running


def _etcd(folder: Path, client: int, peer: int) -> list[str]:
    flags = {
        "data-dir": folder / "etcd",
        "listen-client-urls": f"http://127.0.0.1:{client}",
        "advertise-client-urls": f"http://127.0.0.1:{client}",
        "listen-peer-urls": f"http://127.0.0.1:{peer}",
        "initial-advertise-peer-urls": f"http://127.0.0.1:{peer}",
        "initial-cluster": f"default=http://127.0.0.1:{peer}",
        "unsafe-no-fsync": "true",
    }
    return [str(program("etcd", "etcd")), *(f"--{name}={value}" for name, value in flags.items())]


def authorization_file(
    folder: Path,
    *,
    expelled: tuple[str, ...] = (),
    revocations: dict[str, str] | None = None,
    pool_names: Sequence[str] = (),
) -> Path:
    """Write the authorization configuration of the API server like the role masters. It denies requests of the expelled hosts."""
    unreachable, path = folder / "unreachable.kubeconfig", folder / "authorization.yaml"
    variables = yaml.safe_load((ROOT / "roles/masters/vars/main/policies.yml").read_text(encoding="utf-8"))
    unreachable.write_text(yaml.safe_dump(variables["__masters_unreachable"]), encoding="utf-8")
    new = folder / "authorization.new"
    new.write_text(
        yaml.safe_dump(
            _authorization.build_authorization_config(
                expelled, unreachable=str(unreachable), revocations=revocations, pool_names=pool_names
            )
        ),
        encoding="utf-8",
    )
    return new.replace(path)


def _api_server(authority: Authority, etcd: int, port: int) -> list[str]:
    certificate, key = authority.issue("apiserver", common_name="kube-apiserver", address="127.0.0.1")
    flags = {
        "etcd-servers": f"http://127.0.0.1:{etcd}",
        "bind-address": "127.0.0.1",
        "secure-port": port,
        "tls-cert-file": certificate,
        "tls-private-key-file": key,
        "client-ca-file": authority.path,
        "service-account-issuer": "https://kubernetes.default.svc",
        "service-account-key-file": key,
        "service-account-signing-key-file": key,
        "authorization-config": authorization_file(authority.folder.parent),
        "service-cluster-ip-range": "10.96.0.0/16",
        # No controller creates service accounts in the namespaces of the tests.
        "disable-admission-plugins": "ServiceAccount",
    }
    return [str(program("kubernetes", "kube-apiserver")), *(f"--{name}={value}" for name, value in flags.items())]


def _controllers(kubeconfig: Path) -> list[str]:
    flags = {"kubeconfig": kubeconfig, "controllers": CONTROLLERS, "leader-elect": "false", "secure-port": _free_port()}
    return [
        str(program("kubernetes", "kube-controller-manager")),
        *(f"--{name}={value}" for name, value in flags.items()),
    ]


def _kubeconfig(authority: Authority, server: str, path: Path) -> Path:
    certificate, key = authority.issue("admin", common_name="admin", organization="system:masters")
    text = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "test",
        "clusters": [{"name": "test", "cluster": {"server": server, "certificate-authority": str(authority.path)}}],
        "users": [{"name": "test", "user": {"client-certificate": str(certificate), "client-key": str(key)}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
    }
    path.write_text(yaml.safe_dump(text), encoding="utf-8")
    return path


@contextlib.contextmanager
def _process(folder: Path, command: list[str]) -> Iterator[None]:
    with (
        (folder / f"{Path(command[0]).name}.log").open("wb") as log,
        subprocess.Popen(command, stdout=log, stderr=log, cwd=folder) as process,
    ):
        try:
            yield
        finally:
            process.terminate()
            try:
                process.wait(20)
            except subprocess.TimeoutExpired:
                process.kill()


def _free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])
