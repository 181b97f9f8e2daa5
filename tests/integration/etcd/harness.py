"""Runs etcd clusters as processes on this machine, and runs modules against them as Ansible does."""

from __future__ import annotations

import base64
import contextlib
import http.client
import itertools
import json
import os
import shutil
import signal
import ssl
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID

from ansible_collections.quorate.kubernetes.lab import paths as lab_paths
from lab.versions import CURRENT, PREVIOUS
from tests import certificates
from tests.cluster.api import Api
from tests.integration.module_process import run_module

NEWER, OLDER = CURRENT["etcd"], PREVIOUS["etcd"]
# As TimeoutStopSec in the unit of etcd.
STOP_SECONDS = 30


def binaries(version: str) -> Path:
    """Directory of etcd, etcdctl and etcdutl."""
    if chosen := os.environ.get("QUORATE_ETCD_BINARIES"):
        return Path(chosen) / version
    machine = {"x86_64": "amd64", "aarch64": "arm64"}[os.uname().machine]
    return lab_paths.cache().artifacts / "etcd" / version / machine


# --- certificates ------------------------------------------------------------------------------------------------------


CA_NAME = certificates.distinguished_name("etcd-ca")


@dataclass(frozen=True)
class Authority:
    """A CA that writes its certificates to a directory."""

    folder: Path
    key: ec.EllipticCurvePrivateKey = field(default_factory=certificates.make_key)

    @property
    def path(self) -> Path:
        return self.folder / "ca.crt"

    def create(self) -> Authority:
        self.folder.mkdir(parents=True, exist_ok=True)
        constraints = x509.BasicConstraints(ca=True, path_length=0)
        certificate = certificates.build_certificate(
            CA_NAME,
            self.key.public_key(),
            issuer=CA_NAME,
            signing_key=self.key,
            validity=_validity(),
            critical=[constraints, certificates.CA_KEY_USAGE],
            noncritical=certificates.key_identifiers(self.key, signing_key=self.key),
        )
        self.path.write_bytes(certificates.certificate_pem(certificate))
        return self

    def issue(self, file: str, *, subject: str, addresses: list[str]) -> None:
        """Write a server certificate and its key, or a client certificate if there are no addresses."""
        key, name = certificates.make_key(), certificates.distinguished_name(subject)
        usages = (
            [ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH]
            if addresses
            else [ExtendedKeyUsageOID.CLIENT_AUTH]
        )
        extensions: list[x509.ExtensionType] = [x509.ExtendedKeyUsage(usages)]
        if addresses:
            extensions.append(certificates.alternative_names(*addresses))
        certificate = certificates.build_certificate(
            name,
            key.public_key(),
            issuer=CA_NAME,
            signing_key=self.key,
            validity=_validity(),
            noncritical=[*extensions, *certificates.key_identifiers(key, signing_key=self.key)],
        )
        (self.folder / f"{file}.crt").write_bytes(certificates.certificate_pem(certificate))
        (self.folder / f"{file}.key").write_bytes(certificates.key_pem(key))


def _validity() -> certificates.Validity:
    return certificates.around_now(minutes_before=5, hours_after=24)


# --- processes ---------------------------------------------------------------------------------------------------------


@dataclass
class Host:
    """A host that can run an etcd member. It has its own loopback address and data directory."""

    name: str
    address: str
    folder: Path
    pki: Path
    version: str = NEWER
    flags: dict[str, str] = field(default_factory=dict)
    process: subprocess.Popen[bytes] | None = None

    @property
    def client_url(self) -> str:
        return f"https://{self.address}:2379"

    @property
    def peer_url(self) -> str:
        return f"https://{self.address}:2380"

    @property
    def data(self) -> Path:
        return self.folder / "data"

    def start(self, *, cluster: str = "", state: str = "existing", token: str = "token") -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        flags = {
            "name": self.name,
            "data-dir": str(self.data),
            "listen-client-urls": self.client_url,
            "advertise-client-urls": self.client_url,
            "listen-peer-urls": self.peer_url,
            "initial-advertise-peer-urls": self.peer_url,
            "initial-cluster": cluster or f"{self.name}={self.peer_url}",
            "initial-cluster-state": state,
            "initial-cluster-token": token,
            "client-cert-auth": "true",
            "peer-client-cert-auth": "true",
            "feature-gates": "InitialCorruptCheck=true",
            # The tests kill processes, not the machine, so data in the page cache is safe. A slow disk must not fail a test.
            "unsafe-no-fsync": "true",
            **{f"{kind}trusted-ca-file": str(self.pki / "ca.crt") for kind in ("", "peer-")},
            **{f"{kind}cert-file": str(self.pki / f"{self.name}.crt") for kind in ("", "peer-")},
            **{f"{kind}key-file": str(self.pki / f"{self.name}.key") for kind in ("", "peer-")},
            **self.flags,
        }
        with (self.folder / "log").open("ab") as log:
            arguments = [str(binaries(self.version) / "etcd"), *(f"--{flag}={value}" for flag, value in flags.items())]
            self.process = subprocess.Popen(arguments, stdout=log, stderr=log, start_new_session=True)

    def stop(self, with_signal: signal.Signals = signal.SIGTERM, *, timeout: float = STOP_SECONDS) -> None:
        """Stop the member as systemd does, which kills it after the timeout.

        A leader that stops during a periodic corruption check waits 7 s for a read. If the next check is due by then, etcd chooses
        at random between that check and its end (monitorKVHash). So the time that it needs has no limit.
        """
        if self.process:
            self.process.send_signal(signal.SIGCONT)
            self.process.send_signal(with_signal)
            try:
                self.process.wait(timeout)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()
        self.process = None

    def freeze(self) -> None:
        """Pause the process. It keeps its connections but does not respond, like a host behind a broken network."""
        assert self.process
        self.process.send_signal(signal.SIGSTOP)

    def unfreeze(self) -> None:
        assert self.process
        self.process.send_signal(signal.SIGCONT)

    def wipe(self) -> None:
        shutil.rmtree(self.data)

    @property
    def log(self) -> str:
        return (self.folder / "log").read_text()


@dataclass(frozen=True)
class Event:
    """An event that a watcher received."""

    revision: int
    value: str


def _parse_events(line: str) -> list[Event]:
    pairs = [event["kv"] for event in json.loads(line)["Events"] or []]
    return [Event(int(pair["mod_revision"]), base64.b64decode(pair["value"]).decode()) for pair in pairs]


@dataclass
class Cluster:
    """The hosts of an etcd cluster, and their CA."""

    folder: Path
    network: str
    authority: Authority
    hosts: dict[str, Host] = field(default_factory=dict)

    def host(self, name: str, *, version: str = NEWER) -> Host:
        """Return a host by name. Create it on the first call."""
        if name not in self.hosts:
            address = f"{self.network}.{len(self.hosts) + 1}"
            # Members check the client address of their peers, which is 127.0.0.1 for processes on the same machine.
            self.authority.issue(name, subject=name, addresses=[address, "127.0.0.1"])
            self.hosts[name] = Host(name, address, self.folder / name, self.authority.folder, version)
        return self.hosts[name]

    def bootstrap(
        self, *names: str, version: str = NEWER, token: str = "token", flags: dict[str, str] | None = None
    ) -> list[Host]:
        """Start a new cluster with these members, and wait until they are ready."""
        hosts = [self.host(name, version=version) for name in names]
        for host in hosts:
            host.flags = dict(flags or {})
            host.start(
                cluster=",".join(f"{member.name}={member.peer_url}" for member in hosts), state="new", token=token
            )
        try:
            wait_until(lambda: all(self.is_ready(host) for host in hosts), "the new cluster is ready")
        except AssertionError as error:
            logs = "\n".join(f"--- {host.name}\n{host.log[-3000:]}" for host in hosts)
            raise AssertionError(f"{error}\n{logs}") from None
        return hosts

    def etcdctl(
        self, *arguments: str, host: Host | None = None, check: bool = True, certificate: str = "operator"
    ) -> str:
        """Run etcdctl. Tests use it to check the cluster independently of the modules."""
        target = host or self.running[0]
        environment = self._environment([target], certificate)
        program = str(binaries(target.version) / "etcdctl")
        done = subprocess.run(
            [program, *arguments], env=environment, capture_output=True, text=True, timeout=30, check=False
        )
        if check and done.returncode != 0:
            raise AssertionError(f"etcdctl {arguments}: {done.stderr}")
        return done.stdout if done.returncode == 0 else done.stderr

    @property
    def running(self) -> list[Host]:
        return [host for host in list(self.hosts.values()) if host.process]

    def _environment(self, hosts: list[Host], certificate: str) -> dict[str, str]:
        pki = self.authority.folder
        return {
            **os.environ,
            "ETCDCTL_CACERT": str(pki / "ca.crt"),
            "ETCDCTL_CERT": str(pki / f"{certificate}.crt"),
            "ETCDCTL_KEY": str(pki / f"{certificate}.key"),
            "ETCDCTL_ENDPOINTS": ",".join(host.client_url for host in hosts),
        }

    @contextlib.contextmanager
    def watch(self, prefix: str) -> Iterator[Callable[[], list[Event]]]:
        """Watch a prefix from the first revision on. Yield a function that returns all events so far.

        A watch ends if its member has no leader for some seconds. Then it is started again after the last event, as clients do.
        """
        output, stop = self.folder / "events", threading.Event()
        output.touch()

        def events() -> list[Event]:
            return [
                event
                for line in output.read_text().splitlines(keepends=True)
                if line.endswith("\n")
                for event in _parse_events(line)
            ]

        def keep_watching() -> None:
            with output.open("ab") as stdout, (self.folder / "watch.log").open("ab") as log:
                while not stop.is_set():
                    hosts, next_revision = self.running, max((event.revision for event in events()), default=0) + 1
                    program = str(binaries(hosts[0].version) / "etcdctl")
                    command = [program, "watch", "--prefix", prefix, f"--rev={next_revision}", "--write-out=json"]
                    process = subprocess.Popen(
                        command, env=self._environment(hosts, "operator"), stdout=stdout, stderr=log
                    )
                    while process.poll() is None and not stop.wait(0.05):
                        pass
                    process.kill()
                    process.wait()

        with ThreadPoolExecutor(1) as pool:
            watcher = pool.submit(keep_watching)
            try:
                yield events
            finally:
                stop.set()
            watcher.result()

    def members(self, host: Host | None = None) -> dict[str, str]:
        """Member names, with voter or learner for each."""
        entries = json.loads(self.etcdctl("member", "list", "-w", "json", host=host))["members"]
        return {entry.get("name", ""): "learner" if entry.get("isLearner") else "voter" for entry in entries}

    def cluster_id(self, host: Host | None = None) -> int:
        return int(json.loads(self.etcdctl("member", "list", "-w", "json", host=host))["header"]["cluster_id"])

    def leader(self) -> Host:
        for host in self.hosts.values():
            if host.process:
                status = json.loads(self.etcdctl("endpoint", "status", "-w", "json", host=host))[0]["Status"]
                if status["leader"] == status["header"]["member_id"]:
                    return host
        raise AssertionError("the cluster has no leader")

    def is_ready(self, host: Host) -> bool:
        """Whether a linearizable read succeeds. The key does not exist, so etcdctl prints nothing."""
        return self.etcdctl("get", "nothing", host=host, check=False) == ""

    def module(
        self, module: str, /, *, check: bool = False, via: Host | None = None, **arguments: Any
    ) -> dict[str, Any]:
        """Run an etcd module against this cluster, as if on the host `via`."""
        host = via or next(iter(self.hosts.values()))
        pki = self.authority.folder
        connection = {
            "endpoint": host.client_url,
            "endpoints": [other.client_url for other in self.hosts.values()],
            "ca": str(pki / "ca.crt"),
            "certificate": str(pki / "operator.crt"),
            "key": str(pki / "operator.key"),
            "etcdctl": str(binaries(host.version) / "etcdctl"),
        }
        return run_module(module, check=check, arguments={**connection, **arguments})

    def stop(self) -> None:
        for host in self.hosts.values():
            with contextlib.suppress(ProcessLookupError):
                host.stop(signal.SIGKILL)


def wait_until(condition: Callable[[], bool], description: str, *, timeout: float = 120) -> None:
    end = time.monotonic() + timeout
    while not condition():
        assert time.monotonic() < end, f"Not within {timeout:g} s: {description}"
        time.sleep(0.1)


CLUSTER_NUMBERS = itertools.count()


@contextlib.contextmanager
def etcd_cluster(folder: Path) -> Iterator[Cluster]:
    """Yield a cluster without members. Kill all its processes at the end.

    Its loopback network differs from those of other clusters, also in the other workers of pytest.
    """
    authority = Authority(folder / "pki").create()
    for client, user in (("operator", "root"), ("flannel", "flannel"), ("kube-apiserver", "kube-apiserver")):
        authority.issue(client, subject=user, addresses=[])
    worker = int(os.environ.get("PYTEST_XDIST_WORKER", "gw0").removeprefix("gw"))
    cluster = Cluster(folder, f"127.{20 + worker}.{next(CLUSTER_NUMBERS) % 250}", authority)
    try:
        yield cluster
    finally:
        cluster.stop()


class Writer:
    """Writes to the running members in turn, over HTTP. Starting etcdctl for each write would need half a core."""

    TIMEOUT = 0.5
    # How long it leaves out a member after a failed write.
    PAUSE = 1.0

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._context = ssl.create_default_context(cafile=cluster.authority.path)
        self._context.load_cert_chain(
            cluster.authority.folder / "operator.crt", cluster.authority.folder / "operator.key"
        )
        self._connections: dict[str, http.client.HTTPSConnection] = {}
        self._paused_until: dict[str, float] = {}
        self._turns = itertools.count()

    def put(self, key: str, value: str) -> bool:
        """Whether a member has acknowledged the write."""
        addresses = [
            host.address for host in self._cluster.running if self._paused_until.get(host.address, 0) < time.monotonic()
        ]
        if not addresses:
            return False
        address = addresses[next(self._turns) % len(addresses)]
        member = Api(server=f"https://{address}:2379", context=self._context, timeout=self.TIMEOUT)
        if address not in self._connections:
            self._connections[address] = member.connection()
        connection = self._connections[address]
        body = {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(value.encode()).decode()}
        with contextlib.suppress(OSError):
            if member.request("/v3/kv/put", method="POST", body=body, connection=connection).status == 200:
                return True
        connection.close()
        self._paused_until[address] = time.monotonic() + self.PAUSE
        return False

    def close(self) -> None:
        for connection in self._connections.values():
            connection.close()


@contextlib.contextmanager
def continuous_writes(cluster: Cluster) -> Iterator[list[str]]:
    """Write to the cluster all the time, and watch the writes. Yield the list of acknowledged values.

    At the end, check that no acknowledged write is lost, and that the watcher received each of them once and in order.
    A write without a response may also be stored.
    """
    acknowledged: list[str] = []
    stop = threading.Event()

    def write() -> int:
        number = 0
        with contextlib.closing(Writer(cluster)) as writer:
            # Pause between writes, because the members need the same CPU cores.
            while not stop.wait(0.05):
                value = str(number)
                if writer.put(f"probe/{value}", value):
                    acknowledged.append(value)
                number += 1
        return number

    with cluster.watch("probe/") as events, ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            yield acknowledged
        finally:
            stop.set()
        attempts = writer.result()
        wait_until(
            lambda: any(event.value == acknowledged[-1] for event in events()), "the watcher receives the last write"
        )
        received = events()
    stored = cluster.etcdctl("get", "probe/", "--prefix", "--print-value-only").split()
    assert set(acknowledged) <= set(stored), "an acknowledged write was lost"
    expected = set(acknowledged)
    assert [event.value for event in received if event.value in expected] == acknowledged
    others = [event.value for event in received if event.value not in expected]
    assert len(others) == len(set(others))
    assert set(others) <= {str(number) for number in range(attempts)}
    revisions = [event.revision for event in received]
    assert revisions == sorted(set(revisions))
