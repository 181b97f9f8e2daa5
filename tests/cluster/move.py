"""Shut the hosts of a cluster down, or give them other addresses, and check that the cluster has come back."""

from __future__ import annotations

import shutil
import subprocess
import uuid
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

import yaml

from lab import paths
from lab.engine import podman
from tests.manual.reader import read_playbook

from .api import Api, TokenApi, connect
from .etcd import OPERATOR, member_list
from .hosts import run_parallel
from .objects import CONFIG_MAPS, create_config_map
from .playbook import assert_ok, assert_unchanged, run_playbook
from .ssh import ssh_command
from .wait import wait_until, wait_until_empty
from .workload import NAMESPACE, SERVICE_PORTS, Workload

# With arp_notify, setting the MAC address tells the neighbours who has the address now.
SET_ADDRESS = (
    "ip -4 address flush dev eth0 && ip address add {address}/24 brd + dev eth0 && ip route replace default via 192.168.77.1"
    " && echo 1 >/proc/sys/net/ipv4/conf/eth0/arp_notify && xargs ip link set eth0 address </sys/class/net/eth0/address"
)
# podman gives a host its original address at each start. This unit replaces it once.
BOOT_UNIT_PATH = "/etc/systemd/system/new-address.service"
BOOT_UNIT = """\
[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
ExecStart=sh -c '{command}'
[Install]
WantedBy=sysinit.target
"""


def run_at_console(name: str, script: str, *arguments: str) -> str:
    """Run a script on a host without its network."""
    return podman("exec", name, "sh", "-c", script, "sh", *arguments)


def run_etcdctl(name: str, *words: str) -> str:
    client = f"etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/etcd/pki/ca.crt {OPERATOR}"
    return run_at_console(name, f'{client} "$@"', *words)


class MovingCluster:
    """A cluster with the workload on each node. A file of tests ends by moving it back to the addresses of the lab.

    Args:
        inventory: its inventory, which must have no host_vars.
        addresses: the original address of each host.
        group_hosts: returns the hosts of a group.
        workload: the deployed workload.
    """

    def __init__(
        self, inventory: Path, addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]], workload: Workload
    ) -> None:
        assert not (inventory / "host_vars").exists(), "an interrupted test has left host_vars: delete it"
        self._inventory = inventory
        self._addresses = addresses
        self._group_hosts = group_hosts
        self._workload = workload
        self._last_write = ""
        path = f"/api/v1/namespaces/{NAMESPACE}/serviceaccounts/default/token"
        self._token = self.api.request(path, method="POST", body={"spec": {}}).data["status"]["token"]

    @property
    def api(self) -> Api:
        return connect(self._inventory / "admin.kubeconfig")

    def shut_down_and_start(self, addresses: Mapping[str, str]) -> None:
        """Switch all hosts off in the order of the manual, and on again with these addresses."""
        for name, address in addresses.items():
            unit = BOOT_UNIT.format(command=SET_ADDRESS.format(address=address))
            run_at_console(name, f'printf %s "$1" >{BOOT_UNIT_PATH} && systemctl enable new-address', unit)
        self._write_and_disconnect()
        for names in self._list_in_shutdown_order():
            run_parallel(lambda name: podman("stop", name), names)
        for names in reversed(self._list_in_shutdown_order()):
            run_parallel(lambda name: podman("start", name), names)
        self._wait_for_ssh(addresses)
        for name in addresses:
            run_at_console(name, f"systemctl disable new-address && rm {BOOT_UNIT_PATH}")

    def change_addresses(self, addresses: Mapping[str, str]) -> None:
        """Give the hosts these addresses while they run, as a new router does."""
        self._write_and_disconnect()
        run_parallel(lambda name: run_at_console(name, SET_ADDRESS.format(address=addresses[name])), addresses)
        self._wait_for_ssh(addresses)

    def update_inventory(self, **variables: str) -> None:
        """Put the current addresses into the inventory, and these variables for all hosts."""
        directory = self._inventory / "host_vars"
        directory.mkdir(exist_ok=True)
        for name, address in self._addresses.items():
            text = yaml.safe_dump({"ansible_host": address, **variables})
            (directory / f"{name}.yml").write_text(text, encoding="utf-8")

    def revert_inventory(self) -> None:
        shutil.rmtree(self._inventory / "host_vars", ignore_errors=True)

    def assert_restore_is_named(self, *options: str) -> None:
        """Assert that status and site fail with the command that helps, and that no host is changed."""
        before = self._hash_configuration()
        for playbook in ("status", "site"):
            run = run_playbook(playbook, *options, inventory=self._inventory)
            assert run.code != 0, run.last_lines
            assert "-e restore_from=members" in run.flat_output, run.last_lines
        assert self._hash_configuration() == before

    def assert_is_back(self) -> None:
        """Assert that the cluster has its last write, works at the current addresses, and matches the inventory."""
        assert_ok(run_playbook(*read_playbook("start-cluster"), inventory=self._inventory))
        assert self.api.request(f"{CONFIG_MAPS}/{self._last_write}").status == 200
        assert TokenApi(self._inventory / "admin.kubeconfig", self._token).request("/api").status == 200
        wait_until_empty("the current addresses everywhere", self._check_addresses, within=60, every=2)
        wait_until_empty("pods that reach each other", self._check_workload, within=120, every=2)
        assert_unchanged(assert_ok(run_playbook("site", inventory=self._inventory)))

    def _check_addresses(self) -> None:
        names = self._group_hosts("etcd")
        peers = {member["name"]: member["peerURLs"] for member in member_list(run_etcdctl, names[0])["members"]}
        assert peers == {name: [f"https://{self._addresses[name]}:2380"] for name in names}
        for node in self.api.get("/api/v1/nodes")["items"]:
            internal = [entry["address"] for entry in node["status"]["addresses"] if entry["type"] == "InternalIP"]
            assert internal == [self._addresses[node["metadata"]["name"]]]
        servers = self.api.get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes")["endpoints"]
        masters = {self._addresses[name] for name in self._group_hosts("masters")}
        assert {server["addresses"][0] for server in servers} == masters

    def _check_workload(self) -> None:
        workload = self._workload.through(self.api)
        problems = workload.connection_problems()
        assert not problems, problems
        for pod in workload.pods():
            assert workload.dial(pod, to=f"agnhost.{NAMESPACE}.svc", port=SERVICE_PORTS["http"], protocol="http")

    def _hash_configuration(self) -> dict[str, str]:
        script = "find /etc -type f -exec sha256sum {} + | sort"
        return run_parallel(lambda name: run_at_console(name, script), self._addresses)

    def _list_in_shutdown_order(self) -> Sequence[set[str]]:
        masters = set(self._group_hosts("masters"))
        return [set(self._group_hosts("workers")) - masters, masters, set(self._group_hosts("etcd")) - masters]

    def _write_and_disconnect(self) -> None:
        """Make a last write, and close the shared SSH connections, which would hang at the former addresses."""
        self._last_write = f"last-write-{uuid.uuid4().hex}"
        create_config_map(self.api, self._last_write)
        for address in self._addresses.values():
            socket = paths.cache().sockets / f"root@{address}"
            subprocess.run(ssh_command(address, "-S", str(socket), "-O", "exit"), capture_output=True, check=False)

    def _wait_for_ssh(self, addresses: Mapping[str, str]) -> None:
        def answers(name: str) -> bool:
            command = [*ssh_command(addresses[name], "-o", "ConnectTimeout=3"), "uname -n"]
            return subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip() == name

        wait_until("SSH on all hosts", lambda: all(map(answers, addresses)), within=180, every=1)
        self._addresses = addresses
