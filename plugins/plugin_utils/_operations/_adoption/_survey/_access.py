# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports authentication, authorization, admission and auditing of an API server."""

from __future__ import annotations

import copy
from collections.abc import Iterator
from typing import Any

from .....module_utils import _go_flags, _merge
from .....module_utils._adoption import _survey_model
from .....module_utils._adoption._survey_model import API_SERVER
from .....module_utils._problem import Problem, show
from ...._settings._programs import _host_settings
from ...._settings._variables import _expressions
from . import _values
from ._model import Difference, ImportedSetting, KubeadmCluster, KubeadmHost, SurveyResult

HEALTH_CONDITIONS = [{"path": "/livez"}, {"path": "/readyz"}, {"path": "/healthz"}]
"""The load balancers request these paths without credentials."""


def survey_authentication(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    """Combine the authentication file, --anonymous-auth and the OIDC flags into one AuthenticationConfiguration."""
    document = host.get_file(API_SERVER, "authentication-config") or {}
    config = _values.without_keys(document, "apiVersion", "kind")
    anonymous = config.pop("anonymous", None)
    if not anonymous:
        anonymous = {"enabled": host.get_flag(API_SERVER, "anonymous-auth", "true") in _go_flags.TRUE}

    if not anonymous.get("enabled"):
        yield Difference("The API servers answer anonymous health checks, because the load balancers need them.")
    elif anonymous.get("conditions"):
        conditions = [*anonymous["conditions"]]
        missing = [condition for condition in HEALTH_CONDITIONS if condition not in anonymous["conditions"]]
        config["anonymous"] = {"conditions": conditions + missing}
    else:
        config["anonymous"] = {"conditions": None}

    if host.get_flag(API_SERVER, "oidc-issuer-url"):
        config["jwt"] = [_build_jwt_authenticator(host)]
        yield Difference(
            "The OIDC flags become an AuthenticationConfiguration, which accepts all asymmetric signing algorithms."
        )
    if config:
        yield ImportedSetting("masters_authentication_config", config)


def _build_jwt_authenticator(host: KubeadmHost) -> dict[str, Any]:
    """Build the authenticator that the API server makes of its OIDC flags. Users and groups keep their names."""
    issuer = {
        "url": host.get_flag(API_SERVER, "oidc-issuer-url"),
        "audiences": [host.get_flag(API_SERVER, "oidc-client-id")],
        "certificateAuthority": host.get_file(API_SERVER, _survey_model.OIDC_CA),
    }

    username_claim = host.get_flag(API_SERVER, "oidc-username-claim", "sub")
    username_prefix = host.get_flag(API_SERVER, "oidc-username-prefix")
    if username_prefix == "-":
        username_prefix = ""
    elif not username_prefix and username_claim != "email":
        username_prefix = f"{issuer['url']}#"
    mappings = {"username": {"claim": username_claim, "prefix": username_prefix}}
    groups_claim = host.get_flag(API_SERVER, "oidc-groups-claim")
    if groups_claim:
        mappings["groups"] = {"claim": groups_claim, "prefix": host.get_flag(API_SERVER, "oidc-groups-prefix")}

    rules = []
    for requirement in host.get_flags(API_SERVER).get("oidc-required-claim", ()):
        claim, _equals, value = requirement.partition("=")
        rules.append({"claim": claim.strip(), "requiredValue": value.strip()})
    # merge() drops the keys whose value is None.
    return _merge.merge({"issuer": issuer, "claimMappings": mappings, "claimValidationRules": rules or None})


def check_authorization(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    config = host.get_file(API_SERVER, "authorization-config")
    flags = host.get_flags(API_SERVER)
    if config:
        modes = [authorizer["type"] for authorizer in config["authorizers"]]
    else:
        values = flags.get("authorization-mode", ["AlwaysAllow"])
        modes = ",".join(values).split(",")
    if set(modes) != {"Node", "RBAC"}:
        yield Problem(
            f"The API server has the authorizers {show(','.join(modes))}", "Use Node and RBAC, as the collection does"
        )


def survey_admission(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    """Import the admission plugins with their settings, so that the same pods are admitted after the adoption."""
    enabled = ",".join(host.get_flags(API_SERVER).get("enable-admission-plugins", ()))
    enabled_plugins = enabled.split(",") if enabled else None
    yield ImportedSetting(_host_settings.API_SERVER, {"enable-admission-plugins": enabled_plugins})
    yield ImportedSetting("masters_pod_security_level", "privileged")

    document = host.get_file(API_SERVER, "admission-control-config-file") or {}
    for plugin in document.get("plugins", ()):
        name = plugin["name"]
        config = copy.deepcopy(plugin.get("configuration"))
        if not config or any(text.endswith(("File", "Dir")) for text in _values.iter_strings(config)):
            yield Problem(
                f"The admission plugin {show(name)} needs a further file",
                "Put its settings below configuration, or remove the plugin",
            )
            continue
        if name == "PodSecurity":
            # These two settings have variables of their own.
            level = config.get("defaults", {}).pop("enforce", "")
            yield ImportedSetting("masters_pod_security_level", level or "privileged")
            namespaces = config.get("exemptions", {}).pop("namespaces", None)
            yield ImportedSetting("masters_pod_security_exempt_namespaces", namespaces or [])
        yield ImportedSetting("masters_admission_config", {name: config})


def survey_audit(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    policy = host.get_file(API_SERVER, "audit-policy-file")
    old_path = host.get_flag(API_SERVER, "audit-log-path")
    # The user of the API server becomes the owner of the directory, so it cannot be one that others use.
    new_path = f"{_expressions.load_declared_variables().get_default('masters_audit_directory')}/audit.log"
    if not (policy and old_path):
        yield Difference(f"The API servers begin to write an audit log of up to 1.1 GB, to {new_path}.")
        return

    yield ImportedSetting("masters_audit_policy", policy)
    logs_to_stdout = old_path == "-"
    destination = "the journal" if logs_to_stdout else new_path
    yield Difference(f"The audit log moves from {show(old_path)} to {destination}. Update your log collector.")
    if logs_to_stdout:
        yield ImportedSetting(_host_settings.API_SERVER, {"audit-log-path": "-"})
    elif not all(host.get_flag(API_SERVER, f"audit-log-max{limit}") for limit in ("age", "backup", "size")):
        yield Difference(
            "Audit logs are kept for 30 days, in 10 files of 100 MB, unless the flags audit-log-max* say otherwise."
        )
