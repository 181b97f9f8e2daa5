# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module certificates.

It parses certificates, plans the changes, and signs.
"""

from __future__ import annotations

import dataclasses
import datetime
import hashlib
import time
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils import _diff
from ...module_utils._host_observation import File, Observation
from ...module_utils._pki import _model
from .._action import _host_action
from .._common import _arguments, _local
from .._common._facts import _cluster_topology, _observation
from .._common._formats import _x509
from .._common._run_files import _journal
from .._plan._run import _preview
from .._state._pki import _authority, _foreign_certificates, _plan
from . import _bans, _certificate_plan

MODULE = "certificates"


def run(task: _host_action.HostAction) -> dict[str, Any]:
    """Plan from the facts of the host. Let it create signing requests, sign them, and let it install the result."""
    return _Installer(task).run()


class _Installer:
    """Brings the certificates of one host up to date, and counts the calls of the module."""

    def __init__(self, task: _host_action.HostAction) -> None:
        self._task = task
        self._executions = 0

    def run(self) -> dict[str, Any]:
        result: dict[str, Any] = {}
        arguments = _arguments.validate(self._task.arguments, _certificate_plan.ARGUMENT_SPEC)
        try:
            result.update(self._ensure_certificates(arguments))
        except HostModuleError as error:
            result.update(error.result)
        except (_model.CertificateError, _authority.AuthorityError, _x509.X509Error, _local.LocalError) as error:
            result.update(failed=True, msg=str(error))
        result["executions"] = self._executions
        result = _observation.with_updated_facts(result, self._task.variables)
        if "ansible_facts" in result:
            # The host lists all its certificates. Merging would keep the retired ones.
            result["ansible_facts"][_observation.FACT]["certificates"] = result["observation"]["certificates"]
        return result

    def _ensure_certificates(self, arguments: dict[str, Any]) -> dict[str, Any]:
        _check_clocks(self._task.variables)
        certificates, trust = _model.parse(arguments["certificates"], arguments["trust"])
        store = _authority.AuthorityStore(arguments["pki_directory"], arguments["passphrase"])
        bans = _bans.find(self._task.variables, store)
        certificates = _certificate_plan.complete_certificates(certificates, store=store, bans=bans)
        observation, contacted = self._observe([*certificates, *trust])
        _foreign_certificates.refuse(
            store, {self._task.variables.get("inventory_hostname", ""): observation["certificates"]}
        )

        planner = _certificate_plan.Planner(
            store, observation, renew_before_days=arguments["renew_before_days"], renew=arguments["renew"]
        )
        if arguments["renew_only"]:
            changes = _plan_renewals(planner, certificates)
        else:
            retired = _certificate_plan.select_retired(arguments["retired"], in_use=[*certificates, *trust])
            banned = _certificate_plan.list_banned_components(certificates, observation)
            changes = CertificateChanges(certificates, trust, planner.plan_steps(certificates, trust), retired, banned)
        newly_retired = [path for path in changes.retired if path in observation["certificates"]]
        plan = [str(step) for step in changes.steps]
        plan += [f"retire {path}: it is no longer in use" for path in newly_retired]
        plan += [f"restart {name}: its certificate is banned" for name in changes.restart]

        result: dict[str, Any] = {"changed": bool(plan), "plan": plan}
        if contacted:
            result["observation"] = observation
        if not plan:
            return result

        self._check_signing(changes, store)
        result["diff"] = _diff.format_plan(plan)
        if not self._task.check_mode:
            result.update(self._apply(changes, store))
        elif not self._task.notes.only_compares:
            result["observation"] = _observation.merge(observation, {"files": _predict_bundle_files(changes, store)})
        _note_changes(self._task.notes, changes, store, retired=newly_retired)
        return result

    def _check_signing(self, changes: CertificateChanges, store: _authority.AuthorityStore) -> None:
        """Fail before the first change if the host may not get certificates, or if a CA cannot sign."""
        authorities = {certificate.authority for certificate, step in changes.certificates_with_steps() if step.signs}
        if authorities:
            _refuse_expelled(store, self._task.variables)
        for authority in sorted(authorities):
            # In check mode on a new cluster the CAs do not exist yet, and nothing is signed.
            if store.exists(authority) or not self._task.check_mode:
                store.check_signer(authority, store.choose_client_ca_file(authority))

    def _observe(self, wanted: Sequence[Any]) -> tuple[Observation, bool]:
        """Return the state of the certificates, and whether the host had to be contacted for it.

        The fact is used if it has all files.
        """
        fact = _observation.get_current(self._task.variables)
        certificates = fact.get("certificates")
        files = fact.get("files")
        if certificates is not None and files is not None:
            paths = []
            for entry in wanted:
                if entry.path in certificates:
                    paths += [entry.path, entry.key]
            if all(path in files for path in paths):
                return {"certificates": certificates, "files": files}, False
        return self._run_module({"state": "observed"})["observation"], True

    def _apply(self, changes: CertificateChanges, store: _authority.AuthorityStore) -> dict[str, Any]:
        signed = self._request_and_sign(changes, store)
        certificates = [
            {**_to_module_argument(certificate), **signed.get(certificate.path, {})}
            for certificate, _step in changes.certificates_with_steps()
        ]
        trust = [
            {**_to_module_argument(bundle), "content": _certificate_plan.build_trust_bundle(store, bundle)}
            for bundle in changes.trust_with_steps()
        ]
        arguments = {
            "state": "present",
            "certificates": certificates,
            "trust": trust,
            "retired": list(changes.retired),
            "restart": list(changes.restart),
        }
        installed = self._run_module(arguments)
        return {
            "observation": installed["observation"],
            "signed": {path: _summarize_certificate(entry["content"]) for path, entry in signed.items()},
        }

    def _request_and_sign(
        self, changes: CertificateChanges, store: _authority.AuthorityStore
    ) -> dict[str, dict[str, Any]]:
        """Fetch signing requests from the host. Return the signed certificates by path."""
        to_sign = [(certificate, step) for certificate, step in changes.certificates_with_steps() if step.signs]
        if not to_sign:
            return {}
        certificates = [{**_to_module_argument(certificate), "rekey": step.rekey} for certificate, step in to_sign]
        requests = self._run_module({"state": "requested", "certificates": certificates})["requests"]
        return {
            certificate.path: _sign(store, certificate, requests[certificate.path]) for certificate, _step in to_sign
        }

    def _run_module(self, arguments: dict[str, Any]) -> dict[str, Any]:
        self._executions += 1
        result: dict[str, Any] = self._task.run_module(MODULE, arguments)
        if result.get("failed") or result.get("unreachable"):
            raise HostModuleError(result)
        return result


class HostModuleError(Exception):
    """The module failed on the host. Holds its result."""

    def __init__(self, result: Mapping[str, Any]) -> None:
        super().__init__(str(result.get("msg", "")))
        self.result = dict(result)


@dataclasses.dataclass(frozen=True)
class CertificateChanges:
    """The wanted certificates and bundles of a host, and the planned steps.

    Attributes:
        retired: the paths that it no longer uses.
        restart: the components that have to restart with their new certificates.
    """

    certificates: Sequence[_model.Certificate]
    trust: Sequence[_model.TrustBundle]
    steps: Sequence[_plan.CertificateStep]
    retired: Sequence[str]
    restart: Sequence[str] = ()

    def certificates_with_steps(self) -> list[tuple[_model.Certificate, _plan.CertificateStep]]:
        steps = {step.path: step for step in self.steps}
        return [
            (certificate, steps[certificate.path]) for certificate in self.certificates if certificate.path in steps
        ]

    def trust_with_steps(self) -> list[_model.TrustBundle]:
        paths = {step.path for step in self.steps}
        return [bundle for bundle in self.trust if bundle.path in paths]


def _check_clocks(task_vars: Mapping[str, Any]) -> None:
    """Fail if the host and the control node would not agree on whether a certificate is valid."""
    name = task_vars.get("inventory_hostname", "")
    skew = _observation.get_current(task_vars).get("clock_skew", 0)
    if abs(skew) <= _x509.CLOCK_SKEW.total_seconds():
        return
    host = _cluster_topology.get_hosts(task_vars).get(name)
    if host and abs(skew) > host["requirements"]["clock_skew"]:
        raise _model.CertificateError(
            f"The clock of {name} is off by {skew:+.0f} s from that of the control node, so a new certificate may not be "
            "valid there. Its certificates stay as they are. Correct the clock that is wrong, and run again."
        )


def _refuse_expelled(store: _authority.AuthorityStore, task_vars: Mapping[str, Any]) -> None:
    """Fail if the host is banned. The module authorities checks this too, but renew_certificates does not run it."""
    name = task_vars.get("inventory_hostname", "")
    hosts = _cluster_topology.get_hosts(task_vars)
    if name in hosts:
        name = hosts[name].get("name", name)
    _bans.find(task_vars, store).refuse([name])


def _plan_renewals(
    planner: _certificate_plan.Planner, certificates: Sequence[_model.Certificate]
) -> CertificateChanges:
    """Plan only renewals. The certificates keep the names that they have on the host."""
    renewed = []
    steps = []
    for certificate in certificates:
        renewal = planner.plan_renewal(certificate)
        if renewal:
            installed, step = renewal
            renewed.append(installed)
            steps.append(step)
    return CertificateChanges(renewed, trust=(), steps=steps, retired=())


def _note_changes(
    notes: _journal.Notes, changes: CertificateChanges, store: _authority.AuthorityStore, *, retired: Sequence[str]
) -> None:
    """Add the changes to the journal, and the new digests of bundles to the preview."""
    bundles = {
        bundle.path: _certificate_plan.build_trust_bundle(store, bundle) for bundle in changes.trust_with_steps()
    }
    contents: dict[str, list[Any]] = {}
    for certificate, step in changes.certificates_with_steps():
        contents[certificate.path] = [
            _to_module_argument(certificate),
            store.read_trusted(certificate.authority),
            step.rekey,
        ]
    for bundle in changes.trust_with_steps():
        contents[bundle.path] = [_to_module_argument(bundle), bundles[bundle.path]]
    for step in changes.steps:
        notes.add(
            kind="certificate", name=step.path, action=step.verb, content=contents[step.path], details=step.reasons
        )
    for path in retired:
        notes.add(kind="certificate", name=path, action="retire")
    for name in changes.restart:
        notes.add(kind="component", name=name, action="restart", reason="its certificate is banned")
    _preview.predict(notes.task, {path: hashlib.sha256(text.encode()).hexdigest() for path, text in bundles.items()})


def _predict_bundle_files(changes: CertificateChanges, store: _authority.AuthorityStore) -> dict[str, File | None]:
    """Return the expected state of changed bundles in check mode, so that restarts are predicted.

    Skips CAs that do not exist yet.
    """
    files: dict[str, File | None] = {}
    for bundle in changes.trust_with_steps():
        if not all(store.exists(authority) for authority in bundle.authorities):
            continue
        content = _certificate_plan.build_trust_bundle(store, bundle)
        files[bundle.path] = {
            "digest": hashlib.sha256(content.encode()).hexdigest(),
            "mode": bundle.mode,
            "owner": bundle.owner,
            "group": bundle.group,
            "changed": time.time(),
        }
    return files


def _sign(
    store: _authority.AuthorityStore, certificate: _model.Certificate, request: Mapping[str, Any]
) -> dict[str, Any]:
    """Sign a certificate and return what the host has to install.

    Only the public key is taken from the request, never the names.
    """
    try:
        csr = _x509.read_request(request["pem"])
        public_key = csr.public_key()
    except _x509.X509Error as error:
        raise _x509.X509Error(f"Signing {certificate.path} failed: {error}.") from None
    if _x509.get_key_type(public_key) != certificate.key_type:
        raise _x509.X509Error(
            f"Signing {certificate.path} failed: its key is of the type {_x509.get_key_type(public_key)}, but "
            f"{certificate.key_type} is wanted. Remove {certificate.key} on the host and run again."
        )
    subject = _x509.Subject(
        common_name=certificate.common_name,
        organizations=certificate.organizations,
        dns=certificate.dns,
        addresses=certificate.addresses,
        usages=certificate.usages,
    )
    # No certificate outlives its CA.
    life = datetime.timedelta(days=certificate.days or _model.MAX_DAYS)
    ca_file = store.choose_client_ca_file(certificate.authority)
    content = store.sign(certificate.authority, subject, public_key=public_key, csr=csr, life=life, certificate=ca_file)
    return {"content": content, "public_key": _x509.hash_public_key(public_key), "rekey": request["new_key"]}


def _summarize_certificate(pem: str) -> dict[str, str]:
    """Return the serial number and expiry of a signed certificate, for the result."""
    content = _x509.read_content(pem, ())
    return {"serial": content.serial, "not_after": _plan.format_date(content.not_after)} if content else {}


def _to_module_argument(entry: Any) -> dict[str, Any]:
    """Return a certificate or bundle as plain data for the module."""
    return {
        name: list(value) if isinstance(value, tuple) else value for name, value in dataclasses.asdict(entry).items()
    }
