"""The state of the machine: hosts, etcd, checkouts and the backup storage. Nothing here decides anything."""

from __future__ import annotations

import dataclasses
import marshal
import os
import re
import shutil
import uuid
from collections.abc import Callable, Mapping
from pathlib import Path

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client
from tests.simulation.steps import FIRST, WRITE, Setup

START_TIME = 1_767_225_600
"""The clock begins on 2026-01-01, because times go into digests, and digests decide between concurrent records."""
VAULT_HEADER = b"$ANSIBLE_VAULT;"
SALT_BYTES = 8
PASSPHRASE_BYTES = 16


class Killed(BaseException):
    """The run ends here. No handler of the collection catches it."""


def format_passphrase(number: int) -> str:
    """Return a passphrase of the archives. A later one sorts after the earlier ones."""
    return str(number).zfill(PASSPHRASE_BYTES)


def read_passphrase(archive: bytes) -> str:
    return archive.removeprefix(VAULT_HEADER)[:PASSPHRASE_BYTES].decode()


@dataclasses.dataclass(frozen=True)
class Vault:
    """Takes the place of ansible-vault. It stores the passphrase in the file, and compares it."""

    passphrase: str

    def encrypt(self, content: bytes) -> bytes:
        return VAULT_HEADER + self.passphrase.encode() + os.urandom(SALT_BYTES) + content

    def decrypt(self, content: bytes) -> bytes:
        if read_passphrase(content) != self.passphrase:
            raise AnsibleError("Decryption failed")
        return content[len(VAULT_HEADER) + PASSPHRASE_BYTES + SALT_BYTES :]


def open_archive(content: bytes) -> dict[str, bytes]:
    """Return the files of an archive in the cheap format that replaces ansible-vault and tar."""
    return marshal.loads(Vault(read_passphrase(content)).decrypt(content))  # noqa: S302 - this process has written it


@dataclasses.dataclass(frozen=True)
class Identity:
    """What a host has of one CA, as PEM: its certificate, the CA that has signed it, and the CAs that it trusts."""

    certificate: str
    issuer: str
    bundle: str


@dataclasses.dataclass(frozen=True)
class ApiServer:
    """The files with which an API server was started. C(encryption_keys) are names, and the first key encrypts."""

    signing_key: str
    public_keys: str
    encryption_keys: tuple[str, ...]
    authorization: str


@dataclasses.dataclass
class Host:
    """A worker, or a master that is also a member of etcd. C(balanced) has the masters in its load balancer."""

    name: str
    is_up: bool = True
    is_installed: bool = False
    identities: Mapping[str, Identity] = dataclasses.field(default_factory=dict)
    api_server: ApiServer | None = None
    balanced: tuple[str, ...] = ()
    pool_record: str = ""
    records: str = ""

    @property
    def is_master(self) -> bool:
        return self.name.startswith("m")


@dataclasses.dataclass(frozen=True)
class Etcd:
    """The data of the cluster: one encrypted Secret, the CAs that pods get, and the token of the pool."""

    secret: bytes = b""
    root_bundle: str = ""
    token: str = ""
    token_version: int = 0

    @property
    def key_name(self) -> str:
        match = re.match(rb"k8s:enc:secretbox:v1:([^:]+):", self.secret)
        return match[1].decode() if match else ""


@dataclasses.dataclass(frozen=True)
class Inventory:
    masters: tuple[str, ...]
    workers: tuple[str, ...] = ("w1",)
    token_version: int = 1
    passphrase: str = format_passphrase(1)
    password: int = 1

    def without(self, names: set[str]) -> Inventory:
        masters = tuple(name for name in self.masters if name not in names)
        workers = tuple(name for name in self.workers if name not in names)
        return dataclasses.replace(self, masters=masters, workers=workers)


class Checkout:
    """An inventory, and a real directory. C(pki) mirrors the files of pki, because runs read them very often."""

    def __init__(self, directory: str, inventory: Inventory) -> None:
        self.directory = directory
        self.pki_directory = f"{directory}/pki"
        self.snapshot_directory = f"{directory}/snapshots"
        self.inventory = inventory
        self.pki: dict[str, bytes] = {}
        self.machine = uuid.uuid4().hex

    def reload_pki(self) -> None:
        paths = [path for path in Path(self.pki_directory).rglob("[!.]*") if path.is_file()]
        self.pki = {str(path.relative_to(self.pki_directory)): path.read_bytes() for path in paths}

    def list_backups(self, suffix: str) -> list[str]:
        """Return the paths of its snapshots or archives, the oldest first."""
        if not os.path.isdir(self.snapshot_directory):
            return []
        names = sorted(os.listdir(self.snapshot_directory))
        return [f"{self.snapshot_directory}/{name}" for name in names if name.endswith(suffix)]


class Storage:
    """The backup storage in memory, with the methods of BackupStorage."""

    path = "/storage"

    def __init__(self, after_write: Callable[[], None]) -> None:
        self.files: dict[str, bytes] = {}
        self.is_up = True
        self.last_sent_archive = b""
        self._after_write = after_write

    def validate(self) -> tuple[list, list]:
        return [], []

    def with_encryption(self, password: str, *, salt: str) -> EncryptedStorage:
        return EncryptedStorage(self, header=f"{password} {salt}\n".encode())

    def list_files(self) -> list[str]:
        return sorted(self._connect())

    def read(self, name: str) -> bytes:
        return self._connect()[name]

    def read_directory(self, directory: str) -> dict[str, bytes]:
        return {name: content for name, content in self._connect().items() if name.startswith(f"{directory}/")}

    def download(self, name: str, path: Path) -> None:
        path.write_bytes(self.read(name))

    def upload(self, path: Path, name: str) -> None:
        self.write(name, path.read_bytes())

    def write(self, name: str, content: bytes) -> None:
        is_new = name not in self._connect()
        self.files[f"{name}.part"] = content
        if not is_new:
            self.delete(name)
        elif name.endswith(".vault"):
            self.last_sent_archive = content
        self.finish_upload(name)

    def finish_upload(self, name: str) -> None:
        self.files[name] = self._connect().pop(f"{name}.part")
        self._after_write()

    def delete(self, name: str) -> None:
        del self._connect()[name]
        self._after_write()

    def _connect(self) -> dict[str, bytes]:
        if not self.is_up:
            raise _client.Unavailable("The backup storage is down.")
        return self.files


@dataclasses.dataclass(frozen=True)
class EncryptedStorage:
    """The backend crypt. A file begins with its password and its salt, and opens only with these."""

    storage: Storage
    header: bytes

    def upload(self, path: Path, name: str) -> None:
        self.storage.write(f"{name}.bin", self.header + path.read_bytes())

    def download(self, name: str, path: Path) -> None:
        content = self.storage.read(f"{name}.bin")
        if not content.startswith(self.header):
            raise _client.Unavailable(f"{name} does not open.")
        path.write_bytes(content.removeprefix(self.header))


class Cluster:
    """Everything that outlives a run.

    Attributes:
        password: The one that site has applied.
        nodes: The hosts that have joined, and were not removed.
        snapshots: What etcd had at the time of each snapshot, by the name of the file.
        good_backups: The names of the snapshots that a run has recorded as a backup with keys.
        on_change: Is called after each change of a host or of etcd, so that the invariants see each moment of a run.
        kill_after: A host or WRITE, and after how many further changes of it the run is killed.
    """

    def __init__(self, setup: Setup, directory: str) -> None:
        self.setup = setup
        self.directory = directory
        self.time = float(START_TIME)
        self.hosts = {name: Host(name) for name in (*setup.members, "w1")}
        self.password = 0
        self.nodes: set[str] = set()
        self.etcd = Etcd()
        self.storage = Storage(lambda: self.count_change(WRITE))
        self.checkouts: dict[str, Checkout] = {}
        self.snapshots: dict[str, Etcd] = {}
        self.good_backups: set[str] = set()
        self.on_change: Callable[[], None] = lambda: None
        self.kill_after: tuple[str, int] | None = None
        self.create_checkout(FIRST, Inventory(tuple(setup.members)))

    @property
    def masters(self) -> list[Host]:
        return [host for host in self.hosts.values() if host.is_master]

    @property
    def has_quorum(self) -> bool:
        voters = [master for master in self.masters if master.is_up and master.is_installed]
        return 2 * len(voters) > self.setup.masters

    @property
    def ready_masters(self) -> list[Host]:
        if not self.has_quorum:
            return []
        return [master for master in self.masters if master.is_up and master.api_server]

    def create_checkout(self, name: str, inventory: Inventory) -> Checkout:
        """Replace a checkout by an empty directory."""
        checkout = Checkout(f"{self.directory}/{name}", inventory)
        shutil.rmtree(checkout.directory, ignore_errors=True)
        os.mkdir(checkout.directory)
        self.checkouts[name] = checkout
        return checkout

    def change_host(self, host: Host, **fields) -> None:
        """Set fields of a host in one atomic change, unless it has these values."""
        if any(getattr(host, name) != value for name, value in fields.items()):
            vars(host).update(fields)
            self.on_change()
            self.count_change(host.name)

    def change_etcd(self, **fields) -> None:
        """Set fields of etcd in one atomic change, which counts as a change of the first master."""
        changed = dataclasses.replace(self.etcd, **fields)
        if changed != self.etcd:
            self.etcd = changed
            self.on_change()
            self.count_change("m1")

    def count_change(self, place: str) -> None:
        if not self.kill_after or self.kill_after[0] != place:
            return
        changes_left = self.kill_after[1] - 1
        self.kill_after = (place, changes_left)
        if changes_left == 0:
            raise Killed
