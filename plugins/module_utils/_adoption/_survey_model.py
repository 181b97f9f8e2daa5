# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: where kubeadm keeps its files, and how its programs get their flags."""

from __future__ import annotations

from collections.abc import Sequence

DIRECTORY = "/etc/kubernetes"
MANIFESTS = f"{DIRECTORY}/manifests"
PKI = f"{DIRECTORY}/pki"
API_SERVER = "kube-apiserver"
CONTROLLERS = "kube-controller-manager"
SCHEDULER = "kube-scheduler"
ETCD = "etcd"
STATIC_PODS = (API_SERVER, CONTROLLERS, SCHEDULER, ETCD)
PROXY_DROP_IN = f"/etc/systemd/system/{API_SERVER}.service.d/proxy.conf"

AUTHORITIES = {"kubernetes": "ca", "etcd": "etcd/ca", "front_proxy": "front-proxy-ca"}
"""The files of each CA below L(PKI), without their suffix."""

TOKEN_KEY = "sa.key"
TOKEN_PUBLIC_KEY = "sa.pub"
PRIVATE_KEYS = (*(f"{name}.key" for name in AUTHORITIES.values()), TOKEN_KEY)

ENCRYPTION = "encryption-provider-config"
OIDC_CA = "oidc-ca-file"
FILE_FLAGS = {
    API_SERVER: (
        "admission-control-config-file",
        "audit-policy-file",
        "authentication-config",
        "authorization-config",
        ENCRYPTION,
        OIDC_CA,
    ),
    SCHEDULER: ("config",),
}
"""Flags whose files the survey reads."""


def parse_flags(arguments: Sequence[str]) -> dict[str, list[str]]:
    """Return all values of each flag. Arguments that belong to no flag have the empty name."""
    values: dict[str, list[str]] = {}
    flag_without_value = ""
    for argument in arguments:
        if argument.startswith("-") and argument != "-":
            name, equals, value = argument.lstrip("-").partition("=")
            name = name.replace("_", "-")
            values.setdefault(name, []).append(value if equals else "true")
            flag_without_value = "" if equals else name
        elif flag_without_value:
            values[flag_without_value][-1] = argument
            flag_without_value = ""
        elif argument:
            values.setdefault("", []).append(argument)
    return values


def parse_last_values(arguments: Sequence[str]) -> dict[str, str]:
    """Return the last value of each flag."""
    return {name: values[-1] for name, values in parse_flags(arguments).items()}
