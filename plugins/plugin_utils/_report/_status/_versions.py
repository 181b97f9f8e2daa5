# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the running versions against the inventory and the version skew policy."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

from ....module_utils import _version
from ....module_utils._problem import WARNING, Finding, show_hosts
from ..._observe._preflight import _upgrade
from ._model import ClusterFacts
from ._terms import VERSIONS, format_playbook, group_hosts


def check_versions(facts: ClusterFacts) -> Iterator[Finding]:
    wanted = _upgrade.add_trial_versions(facts.topology["versions"], facts.topology)
    unsupported_packages = _version.find_unsupported(wanted)
    mismatches = []
    unsupported = []
    for name, host in facts.hosts.items():
        for component, version in host.versions.items():
            package = _upgrade.PACKAGES[component]
            wanted_version = _upgrade.get_wanted_version(component, wanted)
            if version != wanted_version:
                mismatches.append((f"{package} {version} runs instead of {wanted_version}", name))
            elif package in unsupported_packages:
                unsupported.append((package, name))
    mismatches.extend(_find_skew_violations(facts))

    # Suggest a preview, because the upgrade is a downgrade if the inventory was not updated after the last one.
    preview = format_playbook(facts, "upgrade", "--check")
    for what, names in group_hosts(mismatches).items():
        yield Finding(WARNING, f"{what} (on {show_hosts(names)})", preview, names, category=VERSIONS)
    for package, names in group_hosts(unsupported).items():
        what = f"{package} {wanted[package]} is not supported by this collection (on {show_hosts(names)})"
        yield Finding(WARNING, what, format_playbook(facts, "smoke_test"), names, category=VERSIONS)


def _find_skew_violations(facts: ClusterFacts) -> Iterator[tuple[str, str]]:
    """Yield each violation of the version skew policy of Kubernetes, with its host."""
    versions_by_host = {}
    running = {name: host.versions for name, host in facts.hosts.items()}
    for name, effective in _upgrade.apply_emulation(running, facts.topology).items():
        versions_by_host[name] = {component: _version.parse(version) for component, version in effective.items()}
    servers = {versions["kube-apiserver"] for versions in versions_by_host.values() if "kube-apiserver" in versions}
    for name, versions in versions_by_host.items():
        # A compromised host may report another major version, which cannot be compared.
        with contextlib.suppress(_version.VersionError):
            problem = _version.check_api_server_skew(servers) if "kube-apiserver" in versions else ""
            if "kubelet" in versions and not problem:
                problem = _version.check_kubelet_skew(kubelet=versions["kubelet"], api_servers=servers)
            if problem:
                yield f"unsupported by Kubernetes: {problem}", name
