# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a working cluster needs soon: certificates, keys, backups, versions, hosts and the inventory."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model as _pki_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority_apply
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _fitness, _upgrade
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import newest_snapshot as time_of_newest
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    BACKUPS,
    BROKEN,
    CERTIFICATES,
    DAY,
    HOSTS,
    INVENTORY,
    KEYS,
    NETWORK,
    VERSIONS,
    WARNING,
    Finding,
    are,
    count,
    grouped,
    playbook,
    ssh,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._finding import Kind
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._validation import KEY_KINDS

NEARLY_ALL = 0.8
HOST_KINDS = (Kind.RUNNING_HOST, Kind.DEAD_HOST, Kind.OTHER_KIND)


# --- certificates, keys, backups ---------------------------------------------------------------------------------------


def certificates_of_hosts(facts: Facts) -> Iterator[Finding]:
    """Certificates that have expired, and those that should have been renewed. Each of the two is one finding."""
    known = sorted(
        (one.not_after, name, one.component) for name, host in facts.hosts.items() for one in host.certificates
    )
    expired = [one for one in known if one[0] <= facts.now]
    ending = [one for one in known if facts.now < one[0] < facts.now + facts.settings.certificate_seconds]
    for state, entries in ((BROKEN, expired), (WARNING, ending)):
        if entries:
            not_after, first, component = entries[0]
            what = f"{first}: the certificate of {component} {_ends(not_after, facts.now)}"
            if len(entries) > 1:
                what += f", and {count(len(entries) - 1, 'other')} {'cannot be used either' if state == BROKEN else 'soon after it'}"
            hosts = tuple(sorted({name for _not_after, name, _component in entries}))
            # Only site also starts components that have stopped because of it.
            yield Finding(
                state, CERTIFICATES, what, playbook(facts, "site" if state == BROKEN else "renew_certificates"), hosts
            )


def _ends(not_after: float, now: float) -> str:
    if not not_after:
        return "cannot be read"
    days = count(int(abs(not_after - now) // DAY), "day")
    return f"expired {days} ago" if not_after <= now else f"expires in {days}"


def authorities(facts: Facts) -> Iterator[Finding]:
    # The dates and rotations in an outdated pki are not those of the cluster.
    if facts.is_outdated(KEY_KINDS):
        return
    for name, not_after in facts.authorities.items():
        if not_after - facts.now < _authority_apply.ENDS_SOON_DAYS * DAY:
            state = BROKEN if not_after <= facts.now else WARNING
            command = playbook(facts, "rotate_ca", f"-e rotate_only={name}")
            yield Finding(state, CERTIFICATES, f"the CA {name} {_ends(not_after, facts.now)}", command)
    yield from _rotation(
        facts, CERTIFICATES, "rotate_ca", [name for name in facts.rotations if name in _pki_model.ALL_AUTHORITIES]
    )


def _rotation(facts: Facts, category: str, name: str, names: Sequence[str]) -> Iterator[Finding]:
    if names and not facts.is_outdated(KEY_KINDS):
        what = f"the rotation of {', '.join(names)} has not ended"
        yield Finding(WARNING, category, what, playbook(facts, name, f"-e rotate_only={','.join(names)}"))


def keys(facts: Facts) -> Iterator[Finding]:
    yield from _rotation(
        facts, KEYS, "rotate_keys", [name for name in facts.rotations if name not in _pki_model.ALL_AUTHORITIES]
    )
    for key, words in (("encryption", "encrypt Secrets"), ("service_account", "sign tokens")):
        digests = {name: host.keys[key] for name, host in facts.hosts.items() if key in host.keys}
        if len(set(digests.values())) > 1:
            what = f"{show_hosts(digests)} do not have the same keys that {words}"
            yield Finding(BROKEN, KEYS, what, playbook(facts, "site"), tuple(digests))


def backups(facts: Facts) -> Iterator[Finding]:
    newest = newest_snapshot(facts)
    if what := _remote_trouble(facts):
        yield Finding(WARNING, BACKUPS, what, playbook(facts, "backup"))
    elif not newest:
        yield Finding(WARNING, BACKUPS, "there is no etcd snapshot", playbook(facts, "backup"))
    elif facts.now - newest > facts.settings.backup_days * DAY:
        what = f"the last etcd snapshot is {count(int((facts.now - newest) // DAY), 'day')} old"
        yield Finding(WARNING, BACKUPS, what, playbook(facts, "backup"))
    elif (
        not facts.topology.get("remote")
        and facts.now - (last := max(facts.backup, facts.snapshot)) > facts.settings.backup_days * DAY
    ):
        what = (
            f"the last backup is {count(int((facts.now - last) // DAY), 'day')} old" if last else "there is no backup"
        )
        yield Finding(
            WARNING,
            BACKUPS,
            f"{what}; the snapshots on the etcd members would be lost with their hosts",
            playbook(facts, "backup"),
        )
    if facts.backup and not facts.backup_has_keys:
        what = "the last backup has no CAs and keys, so nobody could read its Secrets"
        yield Finding(WARNING, BACKUPS, what, f"With pki_archive_passphrase set: {playbook(facts, 'backup')}")


def drill(facts: Facts) -> Iterator[Finding]:
    """A cluster without any drill has no finding. The report says that none is known."""
    last, age = facts.drill, facts.now - facts.drill.time
    if last.begun > last.time:
        yield Finding(
            WARNING, BACKUPS, "the last drill has failed, or has not ended", playbook(facts, "drill"), since=last.begun
        )
    elif last.time and 0 < facts.settings.drill_days * DAY < age:
        yield Finding(
            WARNING, BACKUPS, f"no drill has passed for {count(int(age // DAY), 'day')}", playbook(facts, "drill")
        )


def _remote_trouble(facts: Facts) -> str:
    if not (remote := facts.topology.get("remote")):
        return ""
    if remote["problem"]:
        return f"the backup storage cannot be read: {remote['problem'].rstrip('.')}"
    if not remote["snapshot"]:
        return f"there is no backup in {remote['path']}"
    age = facts.now - time_of_newest([remote["snapshot"]])
    return (
        f"the last backup in {remote['path']} is {count(int(age // DAY), 'day')} old"
        if age > facts.settings.backup_days * DAY
        else ""
    )


def newest_snapshot(facts: Facts) -> float:
    """Time of the newest snapshot on the control node, on the members and on the remote; 0 if there is none."""
    remote = time_of_newest([(facts.topology.get("remote") or {}).get("snapshot")])
    return max([facts.snapshot, facts.backup, remote, *(host.snapshot for host in facts.hosts.values())])


# --- versions, hosts, inventory ----------------------------------------------------------------------------------------


def versions(facts: Facts) -> Iterator[Finding]:
    wanted = facts.topology["versions"]
    running = [
        (_upgrade.PACKAGES[one], version, name)
        for name, host in facts.hosts.items()
        for one, version in host.versions.items()
    ]
    other = [
        (f"{package} {version} runs instead of {wanted[package]}", name)
        for package, version, name in running
        if version != wanted[package]
    ]
    for what, names in grouped([*other, *_skew(facts)]).items():
        # A preview, because the upgrade is a downgrade if the inventory was not updated after the last one.
        yield Finding(
            WARNING, VERSIONS, f"{what} (on {show_hosts(names)})", playbook(facts, "upgrade", "--check"), names
        )
    tried = _version.unsupported(wanted)
    for package, names in grouped(
        (one, name) for one, version, name in running if one in tried and version == wanted[one]
    ).items():
        what = f"{package} {wanted[package]} is not supported by this collection (on {show_hosts(names)})"
        yield Finding(WARNING, VERSIONS, what, playbook(facts, "smoke_test"), names)


def _skew(facts: Facts) -> Iterator[tuple[str, str]]:
    """Violations of the version skew policy of Kubernetes, each with its host."""
    parsed = {
        name: {one: _version.parse(version) for one, version in host.versions.items()}
        for name, host in facts.hosts.items()
    }
    servers = {running["kube-apiserver"] for running in parsed.values() if "kube-apiserver" in running}
    for name, running in parsed.items():
        # A compromised host may report another major version, which cannot be compared.
        with contextlib.suppress(_version.VersionError):
            problem = _version.api_servers_problem(servers) if "kube-apiserver" in running else ""
            if "kubelet" in running and not problem:
                problem = _version.kubelet_problem(kubelet=running["kubelet"], api_servers=servers)
            if problem:
                yield f"unsupported by Kubernetes: {problem}", name


def fitness(facts: Facts) -> Iterator[Finding]:
    observed = {name: host for name, host in facts.hosts.items() if not host.problem}
    allowed = {name: facts.topology["hosts"][name]["requirements"]["clock_skew"] for name in observed}
    problems = {
        "less than 1 GiB is free on a disk of": (
            [name for name, host in observed.items() if host.free < _fitness.NEARLY_FULL],
            "df -h",
        ),
        "the clock is wrong on": (
            [name for name, host in observed.items() if abs(host.clock_skew) > allowed[name]],
            "timedatectl",
        ),
    }
    for what, (names, command) in problems.items():
        if names:
            yield Finding(WARNING, HOSTS, f"{what} {show_hosts(names)}", ssh(facts, names, command), tuple(names))
    for reasons, pending in grouped((host.reboot, name) for name, host in observed.items() if host.reboot).items():
        what = f"a reboot is pending on {show_hosts(pending)}: {'; '.join(reasons)}"
        yield Finding(WARNING, HOSTS, what, playbook(facts, "reboot"), pending)


def room(facts: Facts) -> Iterator[Finding]:
    room, nodes = facts.topology.get("room_for_nodes"), len(facts.api.nodes)
    if room and nodes >= room * NEARLY_ALL:
        what = f"{nodes} nodes use the pod network {facts.topology['networks']['pods']}, which has room for {room} and cannot grow"
        yield Finding(
            WARNING, NETWORK, what, "kubectl get nodes --output=custom-columns=NAME:.metadata.name,SUBNET:.spec.podCIDR"
        )


def checkout(facts: Facts) -> Iterator[Finding]:
    """The cluster may be well, and other control nodes may be current."""
    for one in facts.outdated:
        yield Finding(
            WARNING,
            KEYS if one.kind in KEY_KINDS else INVENTORY,
            f"site would refuse this checkout. {one.what}",
            one.remedy,
        )


def inventory(facts: Facts) -> Iterator[Finding]:
    """Differences between the inventory and the cluster that are visible without a plan."""
    topology, site = facts.topology, playbook(facts, "site")
    if new := tuple(name for name, host in facts.hosts.items() if not host.problem and not host.units):
        yield Finding(
            WARNING, INVENTORY, f"{show_hosts(new)} {are(new)} in the inventory, but not built yet", site, new
        )
    for component, names in grouped(_missing_components(facts)).items():
        yield Finding(WARNING, INVENTORY, f"{component} is not installed yet on {show_hosts(names)}", site, names)
    if nodes := sorted(
        name
        for name, node in facts.api.nodes.items()
        if name not in topology["hosts"] and node.pool not in topology["pools"]
    ):
        what = f"{show_hosts(nodes)} {are(nodes)} in the cluster, but not in the inventory"
        yield Finding(WARNING, INVENTORY, what, f"kubectl describe node {nodes[0]}")
    members = sorted({member.name for member in facts.etcd.members} - set(topology["etcd"]))
    # The witness names them too, and knows whether they run.
    if members and not facts.is_outdated(HOST_KINDS):
        what = f"{show_hosts(members)} {are(members)} in etcd, but not in the inventory"
        yield Finding(WARNING, INVENTORY, what, playbook(facts, "remove", f"-e remove_members={members[0]}", "--check"))
    for member, spare in topology["etcd_replaced"].items():
        what = f"{spare} has replaced {member} in etcd, but not in the inventory"
        yield Finding(WARNING, INVENTORY, what, playbook(facts, "heal", "--check"), (member, spare))


def _missing_components(facts: Facts) -> Iterator[tuple[str, str]]:
    """Components that the inventory wants on a host, but that no run has installed there yet."""
    for name, host in facts.hosts.items():
        for component in _component_table.on_host(facts.topology["hosts"][name]["kinds"]) if host.units else ():
            if component not in host.units and (component != "api-load-balancer" or facts.topology["api"]["balanced"]):
                yield component, name
