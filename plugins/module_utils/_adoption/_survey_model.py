# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: where kubeadm keeps its files, and how its programs get their flags."""

from __future__ import annotations

from collections.abc import Sequence

DIRECTORY = "/etc/kubernetes"
MANIFESTS, PKI = f"{DIRECTORY}/manifests", f"{DIRECTORY}/pki"
API_SERVER, CONTROLLERS, SCHEDULER, ETCD = STATIC_PODS = (
    "kube-apiserver",
    "kube-controller-manager",
    "kube-scheduler",
    "etcd",
)

AUTHORITIES = {"kubernetes": "ca", "etcd": "etcd/ca", "front_proxy": "front-proxy-ca"}
"""The files of each CA below L(PKI), without their suffix."""

TOKEN_KEY, TOKEN_PUBLIC_KEY = "sa.key", "sa.pub"
PRIVATE_KEYS = (*(f"{name}.key" for name in AUTHORITIES.values()), TOKEN_KEY)

ENCRYPTION, OIDC_CA = "encryption-provider-config", "oidc-ca-file"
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


def flags(arguments: Sequence[str]) -> dict[str, list[str]]:
    """All values of each flag. Arguments that belong to no flag have the empty name."""
    found: dict[str, list[str]] = {}
    waiting = ""
    for argument in arguments:
        if argument.startswith("-") and argument != "-":
            name, equals, value = argument.lstrip("-").partition("=")
            name = name.replace("_", "-")
            found.setdefault(name, []).append(value if equals else "true")
            waiting = "" if equals else name
        elif waiting:
            found[waiting][-1], waiting = argument, ""
        elif argument:
            found.setdefault("", []).append(argument)
    return found


def last_values(arguments: Sequence[str]) -> dict[str, str]:
    return {name: values[-1] for name, values in flags(arguments).items()}
