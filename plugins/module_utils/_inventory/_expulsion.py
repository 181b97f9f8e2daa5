# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: expelled hosts, whose keys an attacker may have, and how API servers refuse them.

Kubernetes cannot revoke a certificate. So API servers refuse the users of an expelled host until its certificates have expired. A file beside the
inventory records when that is.
"""

from __future__ import annotations

import dataclasses
import json
import re
import time
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._inventory import _record
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem

FILE = "expelled_hosts.txt"
LINE = re.compile(r"(\S+) expelled at (\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ), its certificates end by (\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)")

DAY = 86400.0
SHORTEST_DAYS = 365
"""Minimum lifetime to assume for a certificate, in days. An older certificate may have the default lifetime, even if pki_certificate_days is shorter now."""

USERS = {"system:node:{}": "system:nodes", "system:kube-proxy:{}": "quorate:kube-proxies", "system:flannel:{}": "quorate:flannel"}
"""Kubernetes users of each node, with their group, as in the certificates of the role pki."""

FORMER_USER = "system:kube-proxy"
"""The user that kube-proxy shared on all nodes in earlier versions. Its certificates may still be valid."""


@dataclasses.dataclass(frozen=True)
class Expulsion:
    """An expelled host, the time of its expulsion, and the time when its last certificate expires (UTC)."""

    host: str
    time: str
    end: str

    def __str__(self) -> str:
        return f"{self.host} expelled at {self.time}, its certificates end by {self.end}"


def stamp(moment: float) -> str:
    """A time in the format of the file. Such texts sort by time."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(moment))


def expelled(host: str, *, now: float, days: int) -> Expulsion:
    """The entry for a host that is expelled now, and whose certificates are valid for a number of days."""
    return Expulsion(host, stamp(now), stamp(now + max(days, SHORTEST_DAYS) * DAY))


def parse(text: str) -> list[Expulsion]:
    """Parse the file of expelled hosts."""
    example = str(Expulsion("HOST", "2026-11-21T12:00:00Z", "2027-11-21T12:00:00Z"))
    return [Expulsion(*groups) for groups in _record.parse(text, LINE, file=FILE, example=example)]


def render(expulsions: Iterable[Expulsion]) -> str:
    return "".join(f"{one}\n" for one in expulsions)


def unexpired(expulsions: Iterable[Expulsion], *, now: float) -> list[Expulsion]:
    """Expulsions whose certificates may still be valid."""
    return [one for one in expulsions if one.end > stamp(now)]


def problems(hosts: Collection[str], expulsions: Iterable[Expulsion]) -> Iterator[Problem]:
    """Report hosts of the inventory that API servers would refuse."""
    for one in expulsions:
        if one.host in hosts:
            yield Problem(
                hosts=(one.host,),
                what=f"it was expelled on {one.time[:10]}, and the API servers refuse its name until its certificates have ended, by {one.end[:10]}",
                remedy=f"Take it out of the inventory. Give a new machine another name. Once the authorities were replaced, remove the line from {FILE}",
            )


# --- authorization -----------------------------------------------------------------------------------------------------


def users(host: str) -> dict[str, str]:
    """The users of one node, with their group."""
    return {name.format(host): group for name, group in USERS.items()}


def authorization(hosts: Collection[str], *, unreachable: str) -> dict[str, Any]:
    """The AuthorizationConfiguration of API servers.

    Args:
        hosts: names of the expelled hosts.
        unreachable: path of a kubeconfig with an unreachable server. A webhook needs one, although it is never called.
    """
    webhook = [_deny_webhook(hosts, unreachable)] if hosts else []
    return {
        "apiVersion": "apiserver.config.k8s.io/v1",
        "kind": "AuthorizationConfiguration",
        "authorizers": [*webhook, {"type": "Node", "name": "node"}, {"type": "RBAC", "name": "rbac"}],
    }


def _deny_webhook(hosts: Iterable[str], unreachable: str) -> dict[str, Any]:
    """An authorizer that denies all requests of some users, and has no opinion on others.

    No other authorizer can do this: RBAC only allows. But a webhook with the failure policy C(Deny) denies a request if its match condition fails.
    The condition here fails for a refused user, because it looks the user up in a map without that key. The webhook itself is never called.
    """
    refused = [FORMER_USER, *(user for host in sorted(hosts) for user in users(host))]
    return {
        "type": "Webhook",
        "name": "expelled-hosts",
        "webhook": {
            "connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": unreachable},
            "failurePolicy": "Deny",
            "matchConditionSubjectAccessReviewVersion": "v1",
            "matchConditions": [
                {"expression": f'request.user in {json.dumps(refused)} && {{"a host that was expelled": true}}[request.user]'}
            ],
            "subjectAccessReviewVersion": "v1",
            "timeout": "1s",
            "authorizedTTL": "1s",
            "unauthorizedTTL": "1s",
        },
    }


# --- exposed secrets ---------------------------------------------------------------------------------------------------


@dataclasses.dataclass(frozen=True)
class ExposedSecrets:
    """What the pods of a node could read, each as namespace/name."""

    service_accounts: tuple[str, ...] = ()
    secrets: tuple[str, ...] = ()


def exposed_by(pods: Iterable[Mapping[str, Any]]) -> ExposedSecrets:
    """What some pods could read. The kubelet of their node can read the same."""
    accounts: set[str] = set()
    secrets: set[str] = set()
    for pod in pods:
        namespace, spec = pod["metadata"]["namespace"], pod.get("spec") or {}
        accounts.add(f"{namespace}/{spec.get('serviceAccountName') or 'default'}")
        secrets.update(f"{namespace}/{name}" for name in _secrets(spec))
    return ExposedSecrets(tuple(sorted(accounts)), tuple(sorted(secrets)))


def _secrets(part: Any) -> Iterator[str]:
    """Names of the Secrets in a part of a pod spec. The name of the field differs between kinds of volumes."""
    for key, value in part.items() if isinstance(part, Mapping) else ():
        if key == "secretName":
            yield str(value)
        elif isinstance(value, Mapping) and key.lower().endswith(("secret", "secretref", "secretkeyref")):
            yield from [str(value["name"])] if value.get("name") else _secrets(value)
        elif key == "imagePullSecrets":
            yield from (str(entry["name"]) for entry in value)
        else:
            yield from _secrets(value)
    for entry in part if isinstance(part, (list, tuple)) else ():
        yield from _secrets(entry)


def to_rotate(kinds: Collection[str], exposed: ExposedSecrets) -> list[str]:
    """Keys and Secrets to rotate because hosts of these kinds had them, and what each gives access to until then."""
    lines = []
    if "master" in kinds:
        lines += [
            "the key that signs tokens (pki/service_account): it makes tokens of any service account",
            "the keys that encrypt Secrets (pki/encryption): they open all Secrets in a snapshot of etcd",
            "the authorities kubernetes and front_proxy: certificates of the control plane open the API and every kubelet, and cannot be refused",
        ]
    if "master" in kinds or "etcd" in kinds:
        return [
            *lines,
            "the authority etcd: its client certificates read and write everything in etcd, and cannot be refused",
            "all Secrets of the cluster",
        ]
    if exposed.secrets:
        lines += [
            f"these Secrets, which its pods could read: {', '.join(exposed.secrets)}",
            "tokens in Secrets of the type kubernetes.io/service-account-token: each is valid until its Secret is deleted",
        ]
    return lines


def report(hosts: Collection[str], *, kinds: Collection[str], exposed: ExposedSecrets, unreachable_masters: Collection[str]) -> list[str]:
    """Instructions for the user after hosts were expelled.

    Args:
        hosts: names of the expelled hosts.
        kinds: their kinds, such as C(master) or C(worker).
        exposed: what their pods could read.
        unreachable_masters: masters that did not answer, so that their API servers do not refuse the hosts yet.
    """
    names, rotate = ", ".join(hosts), to_rotate(kinds, exposed)
    lines = [
        f"Switch off {names}, and do not use the disks again. If you cannot switch off a host, block it in the network.",
        f"The API servers refuse {names} until all certificates have ended. {FILE} beside the inventory says so: keep that file with the inventory.",
    ]
    if unreachable_masters:
        lines.append(
            f"{', '.join(unreachable_masters)} did not answer, so the API server there still lets {names} in. Run the playbook site as soon as it is back."
        )
    if rotate:
        lines += [f"Rotate what {names} had:", *(f"- {line}" for line in rotate)]
    else:
        lines.append(
            f"The API knows of no Secrets that pods on {names} had. If an earlier run deleted its pods, the report of that run names them."
        )
    if {"master", "etcd"} & {*kinds}:
        lines.append(
            "Run the playbooks rotate_ca and rotate_keys. Until then, an attacker who has the CAs and keys controls the cluster: see "
            "docs/howto/compromised-host.md."
        )
    return lines
