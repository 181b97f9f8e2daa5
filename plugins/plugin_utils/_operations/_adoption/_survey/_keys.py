# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether the CAs, the signing key and the encryption keys can be imported."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from .....module_utils._adoption import _file_uses, _survey_model
from .....module_utils._adoption._model import ENCRYPTION_SETTING
from .....module_utils._adoption._survey_model import API_SERVER, PKI
from .....module_utils._problem import Problem, show, show_name
from ...._common._formats import _x509
from .. import _kubeadm_files
from . import _values
from ._model import Difference, ImportedSetting, KubeadmCluster, KubeadmHost, SurveyResult


def read_alternative_names(certificate: str) -> set[str]:
    """Return the DNS names and addresses of a certificate."""
    content = _x509.read_content(certificate, ())
    if content is None:
        raise _x509.X509Error("a certificate cannot be read")
    return {*content.dns, *content.addresses}


def choose_key_holder(cluster: KubeadmCluster) -> KubeadmHost:
    """Return the master from which the private keys are imported: the one that lacks the fewest."""
    return min(cluster.masters, key=lambda host: len(host.answer["missing_keys"]))


def get_secretbox_keys(config: Mapping[str, Any] | None) -> list[dict[str, str]]:
    """Return the keys of an EncryptionConfiguration. The first one encrypts."""
    if not config:
        return []
    for entry in config.get("resources", ()):
        keys = _get_entry_keys(entry)
        if keys:
            return keys
    return []


def _get_entry_keys(entry: Mapping[str, Any]) -> list[dict[str, str]]:
    keys: list[dict[str, str]] = []
    for provider in entry["providers"]:
        keys.extend(_values.get_nested(provider, "secretbox", "keys") or ())
    return keys


def check_cas(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    """Check that the masters share their root CAs and their service account key, and that one has all private keys."""
    for name in choose_key_holder(cluster).answer["missing_keys"]:
        yield Problem(
            f"{PKI}/{show_name(name)} is missing, as with an external CA",
            "Put all keys on one master. adopt_finish removes them",
        )

    ca_files = [f"{ca}.crt" for ca in _survey_model.AUTHORITIES.values()]
    for name in (*ca_files, _survey_model.TOKEN_PUBLIC_KEY):
        pem, *differing = {host.answer["public"][name] for host in cluster.masters}
        if differing:
            yield Problem(f"The masters differ in {PKI}/{name}", "Finish the rotation of this key first")
        elif pem.count("-----BEGIN") != 1:
            yield Problem(
                f"{PKI}/{name} does not have exactly one certificate or key",
                "Finish its rotation first. A chain cannot be imported",
            )
        elif name in ca_files and not _is_self_signed(pem):
            yield Problem(f"{PKI}/{name} is an intermediate CA", "Only root CAs can be imported")
        elif name in ca_files and _x509.read_bundle(pem)[0].serial_number <= 0:
            yield Difference(
                f"{PKI}/{name} has the serial number 0, which a future version of the library cryptography will refuse. "
                "Run rotate_ca after adopt_finish, before you update that library."
            )


def check_workloads(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    """Report the pods and CronJobs that use kubeadm's credentials."""
    yield from map(_judge_use, cluster.api["file_uses"])


def check_host_jobs(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    """Report the cron jobs, units and static pods that use kubeadm's credentials."""
    yield from map(_judge_use, host.answer["system"]["file_uses"])


def _judge_use(use: _file_uses.FileUse) -> Difference | Problem:
    description = _kubeadm_files.describe_use(use)
    if _kubeadm_files.mounts_ca_key(use):
        return Problem(
            f"adopt_finish deletes the keys of the CAs, but {description}", "Remove it, or give it a CA of its own"
        )
    return Difference(f"Credentials of kubeadm: {_kubeadm_files.describe_outcome(use)}")


def _is_self_signed(pem: str) -> bool:
    return all(_x509.is_issued_by(certificate, certificate) for certificate in _x509.read_bundle(pem))


def survey_encryption(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    """Import encryption at rest. The collection supports secretbox, with the same keys for all resources."""
    config, *others = [host.get_file(API_SERVER, _survey_model.ENCRYPTION) or {} for host in cluster.masters]
    entries = config.get("resources", ())
    keys = get_secretbox_keys(config)
    if any(other != config for other in others):
        yield Problem("The masters differ in their EncryptionConfiguration", "Give all of them the same file")
    for provider in _find_unsupported_providers(entries):
        yield Problem(
            f"The cluster has the encryption provider {show(provider)}",
            "Encrypt all objects again with secretbox, and remove the provider",
        )

    # The first provider of an entry decides how its resources are written.
    encrypted_resources = []
    for entry in entries:
        if "secretbox" in entry["providers"][0]:
            encrypted_resources.extend(entry["resources"])
    has_wildcard = "*" in "".join(encrypted_resources)
    has_exemptions = has_wildcard and any("identity" in entry["providers"][0] for entry in entries)
    if has_exemptions or any(_get_entry_keys(entry) not in ([], keys) for entry in entries):
        yield Problem(
            "Resources have different encryption keys, or are exempt from a wildcard",
            "Use one entry in the EncryptionConfiguration",
        )
    if len(keys) > 1:
        yield Difference(
            "Several encryption keys count as an unfinished rotation. "
            "After adopt_finish, rotate_keys drops all but the first."
        )
    yield ImportedSetting(ENCRYPTION_SETTING, bool(encrypted_resources))
    if encrypted_resources:
        yield ImportedSetting("masters_encrypted_resources", encrypted_resources)
    else:
        yield Difference("adopt_finish encrypts the Secrets in etcd, unless you set masters_encryption: false.")


def _find_unsupported_providers(entries: Iterable[Mapping[str, Any]]) -> list[str]:
    names: set[str] = set()
    for entry in entries:
        for provider in entry["providers"]:
            names.update(provider)
    return sorted(names - {"secretbox", "identity"})
