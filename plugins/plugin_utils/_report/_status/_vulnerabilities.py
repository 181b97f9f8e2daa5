# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the known vulnerabilities of the versions that a cluster runs.

A vulnerability is a warning if the playbook upgrade has the fix. Otherwise it is a note, because no command ends it.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator

from ....module_utils import _version
from ....module_utils._problem import WARNING, Finding
from ..._settings._versions._versions import KUBERNETES, is_valid, make_sort_key
from ._model import ClusterFacts
from ._terms import VERSIONS, format_playbook


@dataclasses.dataclass(frozen=True)
class Vulnerability:
    """An advisory, and the versions of a package that are known to have its fault.

    Attributes:
        ranges: the first and the last affected version of each range.
    """

    package: str
    advisory: str
    ranges: tuple[tuple[str, str], ...]

    def affects(self, version: str) -> bool:
        key = make_sort_key(version)
        return any(make_sort_key(first) <= key <= make_sort_key(last) for first, last in self.ranges)


_HTTP2_TRAILERS = "CVE-2026-78659"

VULNERABILITIES = (
    Vulnerability("containerd", "CVE-2026-53490", (("2.4.0", "2.4.3"),)),
    Vulnerability("containerd", "CVE-2026-156993", (("2.4.0", "2.4.3"),)),
    Vulnerability("containerd", "CVE-2026-156994", (("2.4.0", "2.4.3"),)),
    Vulnerability("coredns", "CVE-2026-26018", (("1.13.1", "1.13.1"),)),
    Vulnerability("docker", "CVE-2026-92543", (("29.8.1", "29.8.1"),)),
    Vulnerability("kubernetes", _HTTP2_TRAILERS, (("1.35.0", "1.35.12"), ("1.36.0", "1.36.7"), ("1.37.0", "1.37.3"))),
    Vulnerability("metallb_controller", "CVE-2026-33186", (("0.16.1", "0.16.1"),)),
    Vulnerability("metallb_speaker", "CVE-2026-33186", (("0.16.1", "0.16.1"),)),
    Vulnerability("metrics_server", _HTTP2_TRAILERS, (("0.9.0", "0.9.1"),)),
    Vulnerability("runc", "CVE-2026-119101", (("1.5.2", "1.5.2"),)),
    Vulnerability("runc", "CVE-2026-135844", (("1.5.0", "1.5.3"),)),
    Vulnerability("runc", "CVE-2026-151720", (("1.5.0", "1.5.3"),)),
)


def check_vulnerabilities(facts: ClusterFacts) -> Iterator[Finding]:
    for package, version in facts.get_package_versions().items():
        target = facts.topology["upgrade_versions"][package]
        remaining = _list_advisories(package, target)
        fixed = [advisory for advisory in _list_advisories(package, version) if advisory not in remaining]
        if fixed:
            what = f"{package} {version} is vulnerable to {', '.join(fixed)}, and {target} has the fix"
            yield Finding(WARNING, what, format_playbook(facts, "upgrade"), category=VERSIONS)


def build_notes(facts: ClusterFacts) -> Iterator[str]:
    for package, version in facts.get_package_versions().items():
        remaining = _list_advisories(package, facts.topology["upgrade_versions"][package])
        unfixed = [advisory for advisory in _list_advisories(package, version) if advisory in remaining]
        if unfixed:
            yield f"{package} {version} is vulnerable to {', '.join(unfixed)}. {_describe_fix(facts, package, version)}"


def _describe_fix(facts: ClusterFacts, package: str, version: str) -> str:
    """Name the oldest version without a known vulnerability, and how to get it."""
    known = [candidate for name, candidate in list_known_versions(facts) if name == package]
    newer = [candidate for candidate in known if make_sort_key(candidate) > make_sort_key(version)]
    safe = [candidate for candidate in newer if not _list_advisories(package, candidate)]
    if not safe:
        return "This version of the collection knows no release with the fix"
    fixed = min(safe, key=make_sort_key)
    setting = f'cluster_version: "{fixed}"' if package == KUBERNETES else f'{package}: "{fixed}" in cluster_versions'
    return f"{fixed} has the fix. Set {setting}, and run '{format_playbook(facts, 'upgrade')}'"


def list_known_versions(facts: ClusterFacts) -> set[tuple[str, str]]:
    """Return each package and version that is a default of the collection, or is pinned in the checksum file."""
    known = set(facts.pinned)
    for defaults in _version.DEFAULT_VERSIONS.values():
        known.update(defaults.packages.items())
    return {(package, version) for package, version in known if is_valid(package, version)}


def _list_advisories(package: str, version: str) -> list[str]:
    return [known.advisory for known in VULNERABILITIES if known.package == package and known.affects(version)]
