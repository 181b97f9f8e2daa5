# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: judges what still uses kubeadm's credentials, for status, rotate_ca and adopt_finish."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Iterator, Mapping
from typing import Any, cast

from ....module_utils._adoption import _file_uses, _survey_model
from ....module_utils._adoption._file_uses import FileReport, FileUse
from ....module_utils._problem import to_one_line
from ..._common._facts import _observation_shape
from ..._common._formats import _x509
from ..._state._pki import _authority, _rotation

MANUAL = "docs/adopt.md#replace-the-credentials-of-kubeadm"
WARNING_DAYS = 30
_SHAPE = _observation_shape.build_shape(FileReport)


@dataclasses.dataclass(frozen=True)
class _Certificate:
    not_after: float
    authority: str = ""  # the CA that accepts it; empty if none does
    is_of_newest_ca: bool = False


def parse_report(result: Any) -> FileReport:
    """Validate a result of kubeadm_files_info. A failure or invalid data becomes the problem of the report."""
    result = result if isinstance(result, Mapping) else {}
    problem = next(_SHAPE("its answer", result.get("report")), "")
    if problem:
        return {"uses": [], "certificates": {}, "needed": [], "problem": str(result.get("msg") or problem)}
    return cast(FileReport, result["report"])


def describe_use(use: FileUse) -> str:
    if use["is_certain"]:
        return to_one_line(f"the {use['user']} uses {use['path']}")
    return to_one_line(f"the {use['user']} may use a key in {use['path'].rpartition('/')[0]}")


def describe_outcome(use: FileUse) -> str:
    """Say what adopt_finish does to a used credential."""
    if use["path"] in _file_uses.CA_KEYS:
        return f"{describe_use(use)}, which adopt_finish deletes."
    kept = "it" if use["is_certain"] else "all but the CA keys"
    return f"{describe_use(use)}. adopt_finish keeps {kept}, without renewal, and not for new hosts. See {MANUAL}"


def mounts_ca_key(use: FileUse) -> bool:
    """Tell whether a pod needs a CA key. A script may only mention it, as in --exclude=ca.key."""
    is_pod = not use["user"].startswith("file ") or use["user"].startswith(f"file {_survey_model.MANIFESTS}/")
    return is_pod and use["path"] in _file_uses.CA_KEYS


def find_finish_obstacles(report: FileReport) -> Iterator[str]:
    """Yield what adopt_finish would break. It keeps each used file, except for the CA keys."""
    yield from _describe_problem(report)
    for use in report["uses"]:
        if mounts_ca_key(use) and use["path"] in report["certificates"]:
            yield describe_use(use)


def find_rotation_obstacles(
    report: FileReport, store: _authority.AuthorityStore, *, next_stages: Mapping[str, str], now: float
) -> Iterator[str]:
    """Yield what works today, and would not after the rotation. C(next_stages) has the CAs that it replaces."""
    yield from _describe_problem(report)
    for use in report["uses"]:
        certificate = _read_certificate(report, use, store)
        if not certificate or certificate.not_after <= now or certificate.authority not in next_stages:
            continue
        is_replaced = certificate.is_of_newest_ca and next_stages[certificate.authority] == _rotation.DROP
        if not is_replaced:
            yield describe_use(use)


def find_warnings(report: FileReport, store: _authority.AuthorityStore, *, now: float) -> Iterator[str]:
    """Yield the used credentials that do not work or expire soon, for the playbook status."""
    yield from _describe_problem(report)
    for use in report["uses"]:
        certificate = _read_certificate(report, use, store)
        if use["path"] in _file_uses.CA_KEYS and not mounts_ca_key(use):
            continue
        if use["path"] not in report["certificates"]:
            yield f"{describe_use(use)}, which is missing"
        elif certificate and not certificate.authority:
            yield f"{describe_use(use)}, whose CA the cluster no longer accepts"
        elif certificate and certificate.not_after - now < WARNING_DAYS * 86400:
            verb = "expires" if certificate.not_after > now else "has expired"
            date = time.strftime("%Y-%m-%d", time.gmtime(certificate.not_after))
            yield f"{describe_use(use)}, which {verb} on {date}"


def _describe_problem(report: FileReport) -> Iterator[str]:
    if report["problem"]:
        yield f"it is unknown what uses kubeadm's files: {to_one_line(report['problem'])}"


def _read_certificate(report: FileReport, use: FileUse, store: _authority.AuthorityStore) -> _Certificate | None:
    """Return None for a credential without a certificate, such as a kubeconfig with a token."""
    try:
        leaf = _x509.read_bundle(report["certificates"].get(use["path"], ""))[0]
    except _x509.X509Error:
        return None
    not_after = leaf.not_valid_after_utc.timestamp()
    for name in _survey_model.AUTHORITIES:
        if any(_x509.is_issued_by(leaf, ca) for ca in store.read_trusted_certificates(name)):
            newest_ca = store.read_known(name)[0]
            return _Certificate(not_after, name, is_of_newest_ca=_x509.is_issued_by(leaf, newest_ca))
    return _Certificate(not_after)
