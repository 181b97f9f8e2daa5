# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: renders the report of a survey."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from .....module_utils import _version
from .....module_utils._adoption._model import ENCRYPTION_SETTING
from .....module_utils._problem import Problem, show_hosts, show_name, strip_unprintable, to_one_line
from ...._common import _command
from ...._common._formats._unit_arguments import format_scalar
from . import _group_vars, _inventory_files, _values
from ._model import Difference, ManualSetting, Note, Proposal

FILE = "report.md"
GENERAL_DIFFERENCES = (
    (
        "The control plane, etcd and kube-proxy run as systemd units. Their logs are in the journal. "
        "Monitoring that selects their pods finds none."
    ),
    (
        "Nodes reach the API through a load balancer of their own. "
        "API servers can use all members of etcd, and verify the certificates of kubelets."
    ),
    (
        "The CA keys move to the control node. "
        "kubeadm join, bootstrap tokens and the signing of CertificateSigningRequests stop working."
    ),
    "Kubelets no longer renew their own certificates. Run site or renew_certificates regularly.",
    (
        "adopt_finish deletes the ConfigMap kubeadm-config. "
        "Check that nothing needs it: the operator of Calico reads it, for example."
    ),
    (
        "Unless a setting is carried over: profiling is off, TLS has fewer ciphers, etcd serves metrics with TLS, "
        "and Pod Security warns at the level restricted."
    ),
    (
        "New pods use runc, the pause image and the standard CNI plugins of the collection. "
        "Hosts get its sysctls, and members save daily snapshots."
    ),
)
"""What changes in every adopted cluster."""


def format_notes(proposal: Proposal, kind: type[Note]) -> list[str]:
    """Return the notes of one kind, each on one line that begins with its hosts."""
    return [_format_note(note, hosts) for note, hosts in proposal.notes.items() if isinstance(note, kind)]


def _format_note(note: Note, hosts: Sequence[str]) -> str:
    if isinstance(note, ManualSetting):
        text = f"Add {note.variable} to the new inventory: {note.reason}."
    elif isinstance(note, Problem):
        text = f"{note.what}. {note.remedy}."
    else:
        text = note.what
    if hosts:
        text = f"{show_hosts(hosts)}: {text}"
    line = strip_unprintable(" ".join(text.split()))
    # The line may quote a host and becomes the message of a task, so it must not look like a Jinja template.
    return re.sub(r"\{(?=[{%#])", "{ ", line)


def format_headline(proposal: Proposal) -> str:
    verdict = "cannot be adopted as it is" if proposal.is_refused else "can be adopted"
    cluster = proposal.cluster
    if cluster is None:
        return f"The cluster {verdict}. The survey has stopped early, and proposes no inventory."
    return (
        f"The cluster {verdict}. Kubernetes: {show_name(cluster.api['version'])}. "
        f"Nodes: {len(cluster.hosts)}. Masters: {len(cluster.masters)}."
    )


def find_unpinned_releases(variables: Mapping[str, Any], official_files: Collection[str]) -> list[str]:
    """Return the releases of the cluster whose checksums the collection does not have, as PACKAGE=VERSION.

    C(official_files) are the files whose checksums it has. Their names begin with PACKAGE/VERSION.
    """
    pinned = {tuple(name.split("/")[:2]) for name in official_files}
    for package, image in _version.IMAGES.items():
        pinned.update((package, version) for version in image.digests)
    versions = {"kubernetes": variables["cluster_version"], **variables["cluster_versions"]}
    return [f"{package}={version}" for package, version in versions.items() if (package, version) not in pinned]


def list_next_commands(proposal: Proposal, *, directory: str, official_files: Collection[str]) -> list[str]:
    """Return the commands that adopt the cluster with the inventory in C(directory). A refused cluster has none."""
    cluster = proposal.cluster
    if proposal.is_refused or cluster is None:
        return []
    adoption = _command.Commands(
        _command.list_inventory_options([os.path.join(directory, _inventory_files.HOSTS_FILE)])
    )
    commands = []
    if cluster.user_choices.get("artifacts_source") != "directory":
        releases = find_unpinned_releases(proposal.variables[cluster.masters[0].name], official_files)
        if releases:
            extra_variable = shlex.quote("pin_versions=" + ",".join(releases))
            commands.append(adoption.format_playbook("pin", "-e", extra_variable))
    return [*commands, adoption.format_playbook("adopt", "--check"), adoption.format_playbook("adopt")]


def render_markdown(proposal: Proposal, next_commands: Sequence[str]) -> str:
    imported = []
    differences = format_notes(proposal, Difference)
    if proposal.cluster:
        imported = _describe_imported_settings(proposal)
        differences += GENERAL_DIFFERENCES
    sections = {
        "Refused": format_notes(proposal, Problem),
        "To add by hand": format_notes(proposal, ManualSetting),
        "Carried over": imported,
        "Will differ": differences,
    }

    headline = _escape_markdown(format_headline(proposal))
    blocks = ["# Survey of the kubeadm cluster", f"{headline} No host was changed."]
    for title, lines in sections.items():
        if lines:
            blocks.append(f"## {title}")
            blocks.append("\n".join(f"- {_escape_markdown(line)}" for line in lines))
    blocks.append("## Next")
    if next_commands:
        blocks.append(
            "Read the inventory. Set `pki_passphrase`, because `adopt` stores the CA keys beside it. "
            "Add your usual options, such as `--become`."
        )
        blocks.append("\n".join(["```sh", *next_commands, "```"]))
        blocks.append("Until `adopt_finish`, `adopt_rollback` rolls the cluster back to kubeadm. See docs/adopt.md.")
    else:
        blocks.append("Correct what is refused, and run `adopt_survey` again.")
    return "\n\n".join(blocks) + "\n"


def _describe_imported_settings(proposal: Proposal) -> list[str]:
    """Return a line for each setting. It names the hosts unless all of them have the setting."""
    hosts_by_summary: dict[str, list[str]] = {}
    for host, variables in proposal.variables.items():
        for name, value in _values.without_keys(variables, *_group_vars.ADDRESS_VARIABLES, ENCRYPTION_SETTING).items():
            hosts_by_summary.setdefault(_summarise_setting(name, value), []).append(host)

    lines = ["The CAs, the service account signing key, the data of etcd, and the names and addresses of the nodes."]
    for summary, hosts in sorted(hosts_by_summary.items()):
        is_on_all_hosts = len(hosts) == len(proposal.variables)
        lines.append(summary if is_on_all_hosts else f"{summary} ({show_hosts(hosts)})")
    return lines


def _summarise_setting(name: str, value: Any) -> str:
    shows_only_keys = isinstance(value, Mapping) and name != "cluster_versions"
    text = ", ".join(value) if shows_only_keys else format_scalar(value)
    return f"{name}: {to_one_line(text) or 'empty'}"


def _escape_markdown(text: str) -> str:
    """A text of a host must not become a link, an image or HTML."""
    return re.sub(r"[\\<\[`*]", r"\\\g<0>", text)
