# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the format of definition.json, which tells the agents of a pool what to install.

C(PoolRenderer) in plugin_utils/_define writes it on the control node.
"""

from __future__ import annotations

from typing import Any, Optional, TypedDict


class SystemSettings(TypedDict):
    """The settings by which the agent checks and prepares its machine.

    Attributes:
        allows_selinux: whether SELinux may be in enforcing mode.
        firewall_networks: the networks to open the firewall for; None if the user has not decided.
        modules: the kernel modules that must be loadable.
        abilities: the network features that the kernel must have.
        pod_networks: the pod network of each IP family.
        programs_directory: the directory of the binaries.
        refuses: whether a failed check keeps a new machine from joining.
    """

    allows_selinux: bool
    firewall_networks: Optional[list[str]]
    modules: list[str]
    abilities: list[str]
    pod_networks: list[str]
    programs_directory: str
    refuses: bool


class _OptionalContent(TypedDict, total=False):
    drops_wildcard_search: bool
    trusted_cas: dict[str, str]


class DefinitionContent(_OptionalContent):
    """All that the machines of a pool have in common.

    Attributes:
        network: the network in which a machine finds its address.
        name_command: a command that prints the node name; empty for the host name.
        servers: the URLs of the API servers.
        kinds: the kinds of the machine, which select its components.
        trust: the content of each CA bundle, by path.
        issuer: the certificate of the CA that signs the certificates of the machine.
        certificate_seconds: the lifetime of these certificates.
        certificates: the usage of each certificate, by path.
        packages: for each package manager, the package that provides each needed command.
        system: see C(SystemSettings).
        programs: the options of the module artifacts, by architecture.
        components: the options of each component, with placeholders for the machine's name, address and resolver.
        trusted_cas: the CAs for the trust store of the operating system, by file name; only if there are any.
        drops_wildcard_search: see workers_drop_wildcard_search; only if it is true.
    """

    network: str
    name_command: str
    servers: list[str]
    kinds: list[str]
    trust: dict[str, str]
    issuer: str
    certificate_seconds: int
    certificates: dict[str, str]
    packages: dict[str, dict[str, str]]
    system: SystemSettings
    programs: dict[str, dict[str, Any]]
    components: list[dict[str, Any]]


class Definition(DefinitionContent):
    """A published definition. Its revision is a digest of the content and of the revision of the agent."""

    revision: str
