# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: warns about values that replace more than they name, or that have no effect.

Running clusters have such values. So they are neither refused nor completed, which would restart something.
_upstream/_partial_settings.py has those of kubelet and etcd.
"""

from __future__ import annotations

import datetime
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import format_flag_value
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _trusted_cas, _value_types
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._flag_checks import API_SERVER, CONTROLLERS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._upstream import _text_formats

RESOURCES = tuple(name for name, spec in _value_types.STRUCTURES.items() if spec is _value_types.RESOURCES)
EXEMPT_NAMESPACES = "masters_pod_security_exempt_namespaces"
TOKEN_KEYS = "/etc/kubernetes/kube-apiserver/service-account.pub"
PLURALS = {"cm": "configmaps", "configmap": "configmaps", "secret": "secrets"}
"""kubectl takes these names. An API server accepts them too, as resources that do not exist."""
SIZE_OF_OTHER_PROGRAM = re.compile(r"[\d.]+ ?([KMGT](iB?|B)|[kmgt]b?)")
"""journald takes 500M, and none of 500Mi, 500MB and 500m."""


def find_warnings(inventory: Inventory) -> list[str]:
    warnings: list[str] = []
    for master in inventory.masters:
        warnings += _check_admission_plugins(inventory, master)
        warnings += _check_exemptions(inventory, master)
        warnings += _check_token_keys(inventory.get_flags(master, API_SERVER))
        warnings += _check_controllers(inventory, master)
        warnings += _check_encrypted_resources(inventory.get_variable(master, "masters_encrypted_resources", ()))
        for name in RESOURCES:
            resources = inventory.get_variable(master, name, {})
            warnings += _check_resources(name, resources, default=inventory.host_defaults.get(name) or {})
    trusted_cas: set[str] = set()
    for host in inventory.hosts:
        trusted_cas.update(inventory.get_variable(host, _trusted_cas.VARIABLE, ()))
        warnings += _check_journald(inventory.get_variable(host, "node_journald_config", {}))
    warnings += _trusted_cas.find_expired(sorted(trusted_cas), now=datetime.datetime.now(datetime.timezone.utc))
    return list(dict.fromkeys(warnings))


def _check_admission_plugins(inventory: Inventory, master: str) -> Iterator[str]:
    flags = inventory.get_flags(master, API_SERVER)
    if "enable-admission-plugins" not in flags:
        return
    enabled = format_flag_value(flags["enable-admission-plugins"]).split(",")
    if lost := [
        name for name in inventory.get_variable(master, "masters_admission_plugins", ()) if name not in enabled
    ]:
        yield (
            f"enable-admission-plugins in {API_SERVER} replaces masters_admission_plugins, and so leaves out "
            f"{', '.join(lost)}. Name them in the flag too, or remove it."
        )


def _check_exemptions(inventory: Inventory, master: str) -> Iterator[str]:
    """Warn of a list that replaces the exempt namespaces. The sample in the documentation of Kubernetes is empty."""
    config = inventory.get_variable(master, "masters_admission_config", {}).get("PodSecurity")
    exemptions = config.get("exemptions") if isinstance(config, Mapping) else None
    if not isinstance(exemptions, Mapping) or not isinstance(exemptions.get("namespaces", ""), (list, type(None))):
        return
    replaced = inventory.get_option(master, EXEMPT_NAMESPACES) or ()
    if lost := [name for name in replaced if name not in (exemptions["namespaces"] or ())]:
        yield (
            f"exemptions.namespaces of PodSecurity in masters_admission_config replaces {EXEMPT_NAMESPACES}, and so "
            f"leaves out {', '.join(lost)}. Pod Security may then refuse the pods of add-ons and of the network. "
            f"Remove the key. If that is intended, set {EXEMPT_NAMESPACES} instead."
        )


def _check_token_keys(flags: Mapping[str, Any]) -> Iterator[str]:
    files = flags.get("service-account-key-file")
    signs_with_own_key = "service-account-signing-key-file" in flags
    if files and not signs_with_own_key and TOKEN_KEYS not in format_flag_value(files).split(","):
        yield (
            f"service-account-key-file in {API_SERVER} replaces the keys of the cluster, so API servers may refuse "
            f"the tokens that they sign. Write a list that also has {TOKEN_KEYS}."
        )


def _check_controllers(inventory: Inventory, master: str) -> Iterator[str]:
    flag = inventory.get_flags(master, CONTROLLERS).get("controllers")
    place = f"controllers in {CONTROLLERS}" if flag else "masters_controllers"
    controllers = format_flag_value(flag or inventory.get_variable(master, "masters_controllers", ()))
    if controllers and "*" not in controllers.split(","):
        yield f'{place} turns off each controller that it does not name. To keep the default ones, add "*".'


def _check_encrypted_resources(resources: Iterable[str]) -> Iterator[str]:
    for name in resources:
        if name in PLURALS:
            yield f"masters_encrypted_resources has {name}, which encrypts nothing. Write {PLURALS[name]}."


def _check_resources(variable: str, resources: Mapping[str, Any], *, default: Mapping[str, Any]) -> Iterator[str]:
    # An empty mapping says that nothing is wanted there.
    if not resources:
        return
    lost = []
    for section, amounts in default.items():
        if resources.get(section) != {}:
            lost += [f"{section}.{name}: {amounts[name]}" for name in amounts if name not in resources.get(section, {})]
    if lost:
        yield (
            f"{variable} replaces its whole default, and so drops {', '.join(lost)}. "
            "Add what is missing. To do without requests or limits, set them to {}."
        )
    for section in ("requests", "limits"):
        for name, amount in resources.get(section, {}).items():
            if _text_formats.is_fraction_of_byte(name, str(amount)):
                yield f"{variable}.{section}.{name} ends with m, which means thousandths of a byte. For mebibytes, write Mi."


def _check_journald(settings: Mapping[str, Any]) -> Iterator[str]:
    for name, value in settings.items():
        if name.endswith(("Use", "Free", "Size")) and SIZE_OF_OTHER_PROGRAM.fullmatch(str(value)):
            yield f"journald ignores {name} in node_journald_config, because of its unit. Write it like 500M or 2G."
