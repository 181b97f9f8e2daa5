# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: carries over authentication, authorization, admission and auditing of an API server."""

from __future__ import annotations

import copy
from collections.abc import Iterator
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _settings
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import (
    API_SERVER,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Differ,
    Finding,
    Host,
    Refuse,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _flag_checks,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

HEALTH = [{"path": path} for path in ("/livez", "/readyz", "/healthz")]
"""The load balancers ask these without credentials."""


def authentication(_cluster: Cluster, host: Host) -> Iterator[Finding]:
    config = _values.without(host.file(API_SERVER, "authentication-config") or {}, "apiVersion", "kind")
    anonymous = config.pop("anonymous", None) or {"enabled": host.flag(API_SERVER, "anonymous-auth", "true").lower() in ("true", "t", "1")}
    if anonymous.get("enabled"):
        paths = anonymous.get("conditions")
        config["anonymous"] = {"conditions": [*paths, *(one for one in HEALTH if one not in paths)] if paths else None}
    else:
        yield Differ("The API servers answer anonymous health checks, because the load balancers need them.")
    if host.flag(API_SERVER, "oidc-issuer-url"):
        config["jwt"] = [_jwt(host)]
        yield Differ("The OIDC flags become an AuthenticationConfiguration, which accepts all asymmetric signing algorithms.")
    if config:
        yield Carry("masters_authentication_config", config)


def _jwt(host: Host) -> dict[str, Any]:
    """The authenticator that the API server makes of its OIDC flags. Users and groups keep their names."""

    def flag(name: str, default: str = "") -> str:
        return host.flag(API_SERVER, f"oidc-{name}", default)

    claim, authority = flag("username-claim", "sub"), host.file(API_SERVER, _survey_model.OIDC_CA)
    prefix = flag("username-prefix") or ("" if claim == "email" else f"{flag('issuer-url')}#")
    required = [text.partition("=") for text in host.answer["pods"][API_SERVER]["flags"].get("oidc-required-claim", ())]
    return _settings.merge(
        {
            "issuer": {"url": flag("issuer-url"), "audiences": [flag("client-id")], "certificateAuthority": authority},
            "claimMappings": {
                "username": {"claim": claim, "prefix": "" if prefix == "-" else prefix},
                "groups": {"claim": flag("groups-claim"), "prefix": flag("groups-prefix")} if flag("groups-claim") else None,
            },
            "claimValidationRules": [{"claim": name.strip(), "requiredValue": value.strip()} for name, _equals, value in required] or None,
        }
    )


def authorization(_cluster: Cluster, host: Host) -> Iterator[Finding]:
    config, flags = host.file(API_SERVER, "authorization-config"), host.answer["pods"][API_SERVER]["flags"]
    modes = (
        [one["type"] for one in config["authorizers"]] if config else ",".join(flags.get("authorization-mode", ["AlwaysAllow"])).split(",")
    )
    if set(modes) != {"Node", "RBAC"}:
        yield Refuse(f"The API server has the authorizers {show(','.join(modes))}", "Use Node and RBAC, as the collection does")


def admission(_cluster: Cluster, host: Host) -> Iterator[Finding]:
    enabled = ",".join(host.answer["pods"][API_SERVER]["flags"].get("enable-admission-plugins", ()))
    yield Carry(_flag_checks.API_SERVER, {"enable-admission-plugins": enabled.split(",") if enabled else None})
    yield Carry("masters_pod_security_level", "privileged")
    for plugin in (host.file(API_SERVER, "admission-control-config-file") or {}).get("plugins", ()):
        name, config = plugin["name"], copy.deepcopy(plugin.get("configuration"))
        if not config or any(text.endswith(("File", "Dir")) for text in _values.texts(config)):
            yield Refuse(
                f"The admission plugin {show(name)} needs a further file", "Put its settings below configuration, or remove the plugin"
            )
            continue
        if name == "PodSecurity":
            yield Carry("masters_pod_security_level", config.get("defaults", {}).pop("enforce", "") or "privileged")
            yield Carry("masters_pod_security_exempt_namespaces", config.get("exemptions", {}).pop("namespaces", None) or [])
        yield Carry("masters_admission_config", {name: config})


def audit(_cluster: Cluster, host: Host) -> Iterator[Finding]:
    policy, path = host.file(API_SERVER, "audit-policy-file"), host.flag(API_SERVER, "audit-log-path")
    ours = f"{_expressions.known().default('masters_audit_directory')}/audit.log"
    if not (policy and path):
        yield Differ(f"The API servers begin to write an audit log of up to 1.1 GB, to {ours}.")
        return
    yield Carry("masters_audit_policy", policy)
    if path == "-":
        yield Carry(_flag_checks.API_SERVER, {"audit-log-path": "-"})
    # The user of the API server becomes the owner of the directory, so it cannot be one that others use.
    yield Differ(f"The audit log moves from {show(path)} to {'the journal' if path == '-' else ours}. Tell your log collector.")
    if path != "-" and not all(host.flag(API_SERVER, f"audit-log-max{limit}") for limit in ("age", "backup", "size")):
        yield Differ("Audit logs are kept for 30 days, in 10 files of 100 MB, unless the flags audit-log-max* say otherwise.")
