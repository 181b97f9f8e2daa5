# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the report of a survey."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, printable, show_hosts, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _inventory_files,
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Differ,
    Need,
    Proposal,
    Refuse,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import scalar

FILE = "report.md"
ALWAYS = (
    "The control plane, etcd and kube-proxy run as systemd units. Their logs are in the journal. Monitoring that selects their pods finds none.",
    "Nodes reach the API through a load balancer of their own. API servers can use all members of etcd, and verify the certificates of kubelets.",
    "The CA keys move to the control node. kubeadm join, bootstrap tokens and the signing of CertificateSigningRequests end.",
    "Kubelets no longer renew their own certificates. Run site or renew_certificates regularly.",
    "adopt_finish deletes the ConfigMap kubeadm-config. Check that nothing needs it: the operator of Calico reads it, for example.",
    "Unless a setting is carried over: profiling is off, TLS has fewer ciphers, etcd serves metrics with TLS, and Pod Security warns of restricted.",
    "New pods use runc, the pause image and the standard CNI plugins of the collection. Hosts get its sysctls, and members save daily snapshots.",
)


def sentences(proposal: Proposal, kind: type) -> list[str]:
    """The findings of one kind, each on one line that begins with its hosts."""
    found = []
    for note, hosts in proposal.notes.items():
        if isinstance(note, Need):
            text = f"Add {note.variable} to the new inventory: {note.why}."
        else:
            text = f"{note.what}. {note.remedy}." if isinstance(note, Refuse) else note.what
        if type(note) is kind:
            line = printable(" ".join(f"{f'{show_hosts(hosts)}: ' if hosts else ''}{text}".split()))
            # It may quote a host, and becomes the message of a task.
            found.append(re.sub(r"\{(?=[{%#])", "{ ", line))
    return found


def headline(proposal: Proposal) -> str:
    verdict = "cannot be adopted as it is" if proposal.is_refused else "can be adopted"
    if proposal.cluster is None:
        return f"The cluster {verdict}. The survey has stopped early, and proposes no inventory."
    cluster = proposal.cluster
    return f"The cluster {verdict}. Kubernetes: {show_name(cluster.api['version'])}. Nodes: {len(cluster.hosts)}. Masters: {len(cluster.masters)}."


def unpinned(variables: Mapping[str, Any], official: Collection[str]) -> list[str]:
    """The releases of the cluster whose checksums the collection does not have. C(official) are the names of the files that it knows."""
    known = {tuple(name.split("/")[:2]) for name in official}
    known |= {(package, version) for package, image in _version.IMAGES.items() for version in image.digests}
    versions = {"kubernetes": variables["cluster_version"], **variables["cluster_versions"]}
    return [f"{package}={version}" for package, version in versions.items() if (package, version) not in known]


def commands(proposal: Proposal, *, directory: str, official: Collection[str]) -> list[str]:
    if proposal.is_refused or proposal.cluster is None:
        return []
    run = f"ansible-playbook -i {shlex.quote(os.path.join(directory, _inventory_files.HOSTS))} quorate.kubernetes"
    has_own_files = proposal.cluster.given.get("artifacts_source") == "directory"
    releases = [] if has_own_files else unpinned(proposal.variables[proposal.cluster.masters[0].name], official)
    pin = [f"{run}.pin -e {shlex.quote('pin_versions=' + ','.join(releases))}"] if releases else []
    return [*pin, f"{run}.adopt --check", f"{run}.adopt"]


def markdown(proposal: Proposal, next_commands: Sequence[str]) -> str:
    sections = {
        "Refused": sentences(proposal, Refuse),
        "To add by hand": sentences(proposal, Need),
        "Carried over": _carried(proposal) if proposal.cluster else [],
        "Will differ": [*sentences(proposal, Differ), *(ALWAYS if proposal.cluster else ())],
    }
    parts = ["# Survey of the kubeadm cluster", f"{_escaped(headline(proposal))} No host was changed."]
    for title, lines in sections.items():
        if lines:
            parts += [f"## {title}", "\n".join(f"- {_escaped(line)}" for line in lines)]
    parts.append("## Next")
    if next_commands:
        parts += [
            "Read the inventory. Set `pki_passphrase`, because `adopt` stores the CA keys beside it. Add your usual options, such as `--become`.",
            "\n".join(["```sh", *next_commands, "```"]),
            "Until `adopt_finish`, `adopt_rollback` gives the cluster back to kubeadm. See docs/adopt.md.",
        ]
    else:
        parts.append("Correct what is refused, and run `adopt_survey` again.")
    return "\n\n".join(parts) + "\n"


def _carried(proposal: Proposal) -> list[str]:
    hosts: dict[str, list[str]] = {}
    for host, variables in proposal.variables.items():
        for name, value in _values.without(variables, *_inventory_files.ADDRESSES).items():
            only_keys = isinstance(value, Mapping) and name != "cluster_versions"
            hosts.setdefault(f"{name}: {one_line(', '.join(value) if only_keys else scalar(value)) or 'empty'}", []).append(host)
    lines = [line if len(own) == len(proposal.variables) else f"{line} ({show_hosts(own)})" for line, own in sorted(hosts.items())]
    return ["The CAs, the service account signing key, the data of etcd, and the names and addresses of the nodes.", *lines]


def _escaped(text: str) -> str:
    """A text of a host must not become a link, an image or HTML."""
    return re.sub(r"[\\<\[`*]", r"\\\g<0>", text)
