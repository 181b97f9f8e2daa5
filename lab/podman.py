# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the decisions of hosts.py: creates and removes containers, volumes and networks, and waits for SSH."""

from __future__ import annotations

import functools
import json
import os
import shutil
import socket
import tempfile
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TypeVar

from . import cloud_image, firewall, hardening, image, machine, red_hat, ssh
from .engine import find_runtime, podman
from .hosts import (
    LABEL,
    SET_ASIDE,
    Container,
    Plan,
    arguments,
    containers,
    is_scenario,
    plan,
    select_user_hosts_in_the_way,
    volume,
)
from .inventory import ARM64_MACHINE, CLOUD, CONTAINER, HARDENED_MACHINE, MACHINES, RED_HAT, SUITES, Host
from .paths import Cache
from .process import LabError, as_root, last_lines, print_status, run

# Seconds until SSH has to work. A virtual machine takes longer if QEMU has to emulate the processor.
BOOT_TIMEOUTS = {
    **dict.fromkeys((CONTAINER, CLOUD, RED_HAT, *SUITES), 90.0),
    **dict.fromkeys(MACHINES, 900.0),
    ARM64_MACHINE: 1200.0,
}
# Seconds between two checks whether a host that boots is still running.
CHECK_INTERVAL = 5.0
# A host that is already running has to answer in a third of the time.
RUNNING_SHARE = 1 / 3

# With cgroup v1, all containers of podman together get as much processor time as one process of this machine, such as a fork of Ansible.
# Then etcd and the API servers miss their deadlines. Real servers have their own processors, so the hosts get the weight of 20 processes.
CPU_SHARES = Path("/sys/fs/cgroup/cpu/libpod_parent/cpu.shares")
PROCESS_WEIGHT = 1024
HOSTS_WEIGHT = 20 * PROCESS_WEIGHT

T = TypeVar("T")

IMAGES: Mapping[str, Callable[..., str]] = {
    CONTAINER: image.ensure,
    CLOUD: cloud_image.ensure,
    RED_HAT: red_hat.ensure,
    **{kind: functools.partial(machine.ensure, kind=kind) for kind in MACHINES},
    HARDENED_MACHINE: hardening.ensure,
    **{suite: functools.partial(image.ensure, suite=suite) for suite in SUITES},
}


def existing() -> list[Container]:
    processes = {int(name) for name in os.listdir("/proc") if name.isdigit()}
    return containers(json.loads(podman("ps", "--all", "--format", "json") or "[]"), processes=processes)


def parallel(action: Callable[[T], None], hosts: Iterable[T]) -> None:
    """Call a function for all hosts in parallel. Report all failures."""
    with ThreadPoolExecutor(max_workers=8) as pool:
        futures = [pool.submit(action, host) for host in hosts]
    errors = [str(future.exception()) for future in futures if future.exception() is not None]
    if errors:
        raise LabError("\n".join(errors))


class Lab:
    """The hosts of the lab on this machine."""

    def __init__(self, *, cache: Cache, architecture: str) -> None:
        self.cache = cache
        self.architecture = architecture

    def make(self, wanted: Sequence[Host], *, inventory: Path, fresh: bool) -> None:
        """Create, start or replace the containers of an inventory, and wait until Ansible can reach them."""
        # Directory for shared SSH connections. ssh does not create it.
        self.cache.sockets.mkdir(parents=True, exist_ok=True, mode=0o700)
        for name, subnet in sorted({(host.network, host.subnet) for host in wanted}):
            _ensure_network(name, subnet)
        images = {kind: self._ensure_image(kind) for kind in sorted({host.kind for host in wanted})}
        in_the_way = select_user_hosts_in_the_way(wanted, existing())
        if is_scenario(inventory):
            self._set_aside([old for old in in_the_way if not old.is_set_aside])
        else:
            self._bring_back([old for old in in_the_way if old.is_set_aside])
        todo = plan(wanted, existing(), inventory=inventory, images=images, fresh=fresh)
        for old, reason in todo.remove:
            print_status(f"{old.name} ({old.address}): removed, {reason}")
        parallel(self._remove, [old for old, _why in todo.remove])
        parallel(lambda host: self._create(host, inventory=inventory, image_name=images[host.kind]), todo.create)
        self._start_or_replace(todo, inventory=inventory, images=images)
        set_weight_of_hosts()
        parallel(self._wait_for_ssh, todo.create)
        self._check_forwarding(todo.create)
        verbs = {"created": todo.create, "started": todo.start, "unchanged": todo.unchanged}
        text = ", ".join(f"{' '.join(host.name for host in hosts)} {verb}" for verb, hosts in verbs.items() if hosts)
        print_status(f"Hosts of {inventory}: {text}")

    def restart(self, name: str) -> None:
        """Reboot a host: systemd stops all services and boots again."""
        host = self._find(name).host
        self._disconnect(host)
        podman("restart", name)
        self._wait_for_ssh(host)
        print_status(f"{name}: restarted")

    def kill(self, name: str) -> None:
        """Simulate a power failure: all processes of the host are killed."""
        host = self._find(name).host
        podman("kill", "--signal", "KILL", name, check=False)
        podman("wait", name)
        self._disconnect(host)
        # Without its MAC address, a connection from this machine fails after 3 seconds, instead of after the 10 that SSH waits.
        run(as_root(["ip", "neighbour", "flush", "to", host.address]), check=False)
        print_status(f"{name}: off")

    def start(self, name: str) -> None:
        """Power a host on."""
        host = self._find(name).host
        # The rules of the firewall do not survive a reboot of this machine.
        _ensure_network(host.network, host.subnet)
        podman("start", name)
        self._wait_for_ssh(host)
        print_status(f"{name}: on")

    def replace(self, name: str) -> None:
        """Replace a host with an empty one that has the same name and address."""
        old = self._find(name)
        image_name = self._ensure_image(old.kind)
        self._remove(old)
        self._create(old.host, inventory=Path(old.inventory), image_name=image_name)
        self._wait_for_ssh(old.host)
        print_status(f"{name}: replaced by an empty host")

    def add(self, host: Host, *, inventory: Path, user_data: str = "") -> None:
        """Create one more host in a network of the lab. It is removed with the hosts of this inventory. A host of the kind cloud takes user data."""
        image_name = self._ensure_image(host.kind)
        if user_data:
            self._create(host, inventory=inventory, image_name=image_name, verb=("create",))
            with tempfile.TemporaryDirectory() as folder:
                seed = Path(folder, "seed/nocloud")
                seed.mkdir(parents=True)
                (seed / "meta-data").write_text(f"instance-id: {host.name}\n", encoding="utf-8")
                (seed / "user-data").write_text(user_data, encoding="utf-8")
                podman("cp", f"{folder}/.", f"{host.name}:/var/lib/cloud")
            podman("start", host.name)
        else:
            self._create(host, inventory=inventory, image_name=image_name)
        self._wait_for_ssh(host)

    def delete(self, name: str) -> None:
        """Remove a host with its disks."""
        self._remove(self._find(name))

    def destroy(self, *, inventory: Path | None, delete_cache: bool) -> None:
        """Remove the hosts of one inventory, or of all, with their volumes and networks."""
        removed = [old for old in existing() if old.managed and inventory in (None, Path(old.inventory))]
        parallel(self._remove, removed)
        if inventory is None:
            for name in podman("volume", "ls", "--quiet", "--filter", f"label={LABEL}").split():
                podman("volume", "rm", "--force", name)
        for name in podman("network", "ls", "--quiet", "--filter", f"label={LABEL}").split():
            # Keep networks that hosts of another inventory use.
            if not podman("ps", "--all", "--quiet", "--filter", f"network={name}").strip():
                podman("network", "rm", name)
                firewall.remove_rules(network=name)
        print_status(f"Removed {len(removed)} hosts{': ' if removed else ''}{' '.join(old.name for old in removed)}")
        if delete_cache:
            self._delete_cache()

    def _delete_cache(self) -> None:
        for name in (*image.images(f"{image.REPOSITORY}*"), *image.images(f"{machine.REPOSITORY}*")):
            podman("image", "rm", "--force", name)
        for folder in (self.cache.lab, self.cache.build, self.cache.artifacts):
            shutil.rmtree(folder, ignore_errors=True)
        print_status(f"Removed the images of the hosts, the keys and the programs below {self.cache.root}")

    def _ensure_image(self, kind: str) -> str:
        return IMAGES[kind](cache=self.cache, architecture=self.architecture)

    def _find(self, name: str) -> Container:
        for container in existing():
            if container.name == name and container.managed:
                return container
        raise LabError(
            f"there is no host {name!r} in the lab; 'python3 -m lab hosts --inventory ...' creates the hosts of an inventory"
        )

    def _create(
        self, host: Host, *, inventory: Path, image_name: str, verb: Sequence[str] = ("run", "--detach")
    ) -> None:
        disk = volume(host, inventory=inventory)
        # If a user removed the container with podman, its volume still exists.
        podman("volume", "rm", "--force", disk, check=False)
        podman("volume", "create", "--label", f"{LABEL}=volume", disk)
        words = [*verb, *arguments(host, inventory=inventory, image=image_name)]
        try:
            podman(*words)
        except LabError:
            # A killed podman can leave a container without storage, or storage without a container.
            self._remove(Container(name=host.name, running=False, inventory=str(inventory), address=host.address))
            podman("volume", "create", "--label", f"{LABEL}=volume", disk)
            podman(*words)

    def _remove(self, old: Container) -> None:
        self._disconnect(old.host)
        identity = podman("ps", "--all", "--quiet", "--no-trunc", "--filter", f"name=^{old.name}$").strip()
        podman("rm", "--force", "--time", "0", "--volumes", old.name, check=False)
        if identity:
            # Needed only if podman's own processes were killed.
            run(as_root([find_runtime(), "delete", "--force", identity]), check=False, timeout=30)
        podman("rm", "--force", "--storage", old.name, check=False)
        podman("volume", "rm", "--force", volume(old.host, inventory=old.inventory), check=False)
        if any(container.name == old.name for container in existing()):
            podman("rm", "--force", "--time", "0", old.name)

    def _set_aside(self, in_the_way: Sequence[Container]) -> None:
        """Shut the hosts of a user down and rename their containers, so that a scenario can have their names and addresses."""

        def stop_and_rename(old: Container) -> None:
            self._disconnect(old.host)
            podman("stop", old.name)
            podman("rename", old.name, f"{old.name}{SET_ASIDE}")

        for inventory in sorted({old.inventory for old in in_the_way}):
            print_status(
                f"The hosts of {inventory} are shut down, and keep their data. To start them again: make cluster INVENTORY={inventory}"
            )
        parallel(stop_and_rename, in_the_way)

    def _bring_back(self, set_aside: Sequence[Container]) -> None:
        """Give containers their names again. A failed scenario may have left hosts with these names."""
        names = {old.host.name for old in set_aside}
        left = [old for old in existing() if old.name in names and is_scenario(old.inventory)]
        for old in left:
            print_status(f"{old.name} ({old.address}): removed, it was left by {old.inventory}")
        parallel(self._remove, left)
        for old in set_aside:
            podman("rename", old.name, old.host.name)

    def _check_forwarding(self, hosts: Sequence[Host]) -> None:
        """Fail if one host cannot reach another. The rules of the lab cannot override a table of nftables that drops packets."""
        neighbours = [host for host in hosts if host.network == hosts[0].network]
        if len(neighbours) < 2:
            return
        source, target = neighbours[:2]
        connect = f"""python3 -c 'import socket; socket.create_connection(("{target.address}", 22), timeout=20)'"""
        done = run([*self._ssh(source), connect], check=False)
        if done.returncode != 0:
            raise LabError(
                f"{source.name} cannot reach {target.name} ({last_lines(done.stderr, 1)}), so this machine does not forward their packets. "
                f"Look for a chain with 'hook forward' in 'sudo nft list ruleset', and accept what comes from {get_bridge(source.network)}"
            )

    def _start_or_replace(self, todo: Plan, *, inventory: Path, images: Mapping[str, str]) -> None:
        """Start stopped containers. Replace containers that cannot be started or reached, which a killed run can leave behind."""

        def start_or_replace(host: Host) -> None:
            try:
                if host in todo.start:
                    podman("start", host.name)
                self._wait_for_ssh(host, share=1 if host in todo.start else RUNNING_SHARE)
            except LabError as error:
                print_status(f"{host.name}: replaced, because it is unusable: {str(error).splitlines()[-1]}")
                self._remove(self._find(host.name))
                self._create(host, inventory=inventory, image_name=images[host.kind])
                self._wait_for_ssh(host)

        parallel(start_or_replace, [*todo.start, *todo.unchanged])

    def _ssh(self, host: Host) -> list[str]:
        return ssh.build_command(host.address, key=self.cache.key, options=("-o", "ConnectTimeout=5"))

    def _wait_for_ssh(self, host: Host, *, share: float = 1) -> None:
        """Wait until a login over SSH succeeds and finds Python. `share` is the part of the boot timeout to wait for."""
        timeout = BOOT_TIMEOUTS[host.kind] * share
        end = time.monotonic() + timeout
        next_check = time.monotonic() + CHECK_INTERVAL
        reason = "port 22 does not answer"
        while time.monotonic() < end:
            if _ssh_listens(host.address):
                login = run([*self._ssh(host), "python3 -c pass"], check=False, timeout=30)
                if login.returncode == 0:
                    return
                reason = last_lines(login.stderr, 3)
            if time.monotonic() > next_check:
                if not any(container.name == host.name and container.running for container in existing()):
                    raise LabError(
                        f"{host.name} has stopped\n{last_lines(podman('logs', '--tail', '10', host.name, check=False))}"
                    )
                next_check = time.monotonic() + CHECK_INTERVAL
            time.sleep(0.1)
        log = last_lines(podman("logs", "--tail", "10", host.name, check=False))
        raise LabError(
            f"{log}\n{host.name} cannot be reached by SSH at {host.address} within {timeout:.0f} s: {reason}".strip()
        )

    def _disconnect(self, host: Host) -> None:
        """Close the shared SSH connections to a host, so that its successor at the same address does not get a dead one."""
        for control in self.cache.sockets.glob(f"*@{host.address}"):
            run(
                ["ssh", "-F", "none", "-o", f"ControlPath={control}", "-O", "exit", host.address],
                check=False,
                timeout=10,
            )
            control.unlink(missing_ok=True)


def _ssh_listens(address: str) -> bool:
    try:
        with socket.create_connection((address, 22), timeout=1) as connection:
            connection.settimeout(2)
            return connection.recv(4) == b"SSH-"
    except OSError:
        return False


def _ensure_network(name: str, subnet: str) -> None:
    if name not in podman("network", "ls", "--quiet").split():
        try:
            podman("network", "create", "--disable-dns", "--subnet", subnet, "--label", f"{LABEL}=network", name)
        except LabError as error:
            raise LabError(
                f"{error}\nIf this machine uses {subnet} already, give the hosts other addresses: see 'A topology of your own' in lab/README.md"
            ) from error
    firewall.allow(network=name, bridge=get_bridge(name))


def get_bridge(network: str) -> str:
    return podman("network", "inspect", "--format", "{{.NetworkInterface}}", network).strip()


def set_weight_of_hosts() -> None:
    """Set the share of processor time that all hosts have together. See CPU_SHARES."""
    if CPU_SHARES.exists():
        run(as_root(["sh", "-c", f"echo {HOSTS_WEIGHT} > {CPU_SHARES}"]))


def give_priority_of_hosts(pid: int) -> None:
    """Let a process of this machine share the processor time of the hosts. Otherwise it hardly runs while they are busy. See CPU_SHARES."""
    if CPU_SHARES.exists():
        run(as_root(["sh", "-c", f"echo {pid} > {CPU_SHARES.with_name('cgroup.procs')}"]))
