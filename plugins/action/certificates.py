# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module certificates. It parses certificates, plans the changes, and signs."""

from __future__ import annotations

import dataclasses
import datetime
import hashlib
import time
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import File, Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _arguments, _host_action, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _bans, _certificate_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import (
    _authority,
    _foreign_certificates,
    _plan,
    _x509,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _preview

MODULE = "quorate.kubernetes.certificates"


class RemoteError(Exception):
    """The module failed on the host. Holds its result."""

    def __init__(self, result: Mapping[str, Any]) -> None:
        super().__init__(str(result.get("msg", "")))
        self.result = dict(result)


class ActionModule(_host_action.HostAction):
    """Plan from the facts of the host. Let the host create signing requests, sign them, and let the host install the result."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result: dict[str, Any] = {}
        arguments = _arguments.validate(self, _certificate_plan.ARGUMENT_SPEC)
        self._executions = 0
        try:
            result.update(self._work(arguments, task_vars))
        except RemoteError as error:
            result.update(error.result)
        except (_model.CertificateError, _authority.AuthorityError, _x509.X509Error, _local.LocalError) as error:
            result.update(failed=True, msg=str(error))
        result["executions"] = self._executions
        result = _observation.with_updated_facts(result, task_vars)
        if "ansible_facts" in result:
            # The host lists all its certificates. Merging would keep the retired ones.
            result["ansible_facts"][_observation.FACT]["certificates"] = result["observation"]["certificates"]
        return result

    def _work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        certificates, trust = _model.parse(arguments["certificates"], arguments["trust"])
        store = _authority.AuthorityStore(arguments["pki_directory"], arguments["passphrase"])
        observation, contacted = self._observation([*certificates, *trust], task_vars)
        _foreign_certificates.refuse(store, {task_vars.get("inventory_hostname", ""): observation["certificates"]})
        plan = _certificate_plan.Planner(
            store, observation, renew_before_days=arguments["renew_before_days"], renew=arguments["renew"]
        )
        retired = (
            []
            if arguments["renew_only"]
            else _certificate_plan.select_retired(arguments["retired"], in_use=[*certificates, *trust])
        )
        retiring = [f"retire {path}: it is no longer in use" for path in retired if path in observation["certificates"]]
        if arguments["renew_only"]:
            renewals = [renewal for renewal in map(plan.plan_renewal, certificates) if renewal]
            certificates, trust, steps = tuple(one for one, _step in renewals), (), [step for _one, step in renewals]
        else:
            steps = plan.plan_steps(certificates, trust)
        known = {"observation": observation} if contacted else {}
        if not steps and not retiring:
            return {"changed": False, "plan": [], **known}
        signing = {c.path: c for c in certificates if any(step.signs and step.path == c.path for step in steps)}
        if signing:
            _refuse_expelled(store, task_vars)
        for authority in sorted({certificate.authority for certificate in signing.values()}):
            # In check mode on a new cluster the authorities do not exist yet, and nothing is signed.
            if store.exists(authority) or not self._task.check_mode:
                store.check_signer(authority)
        words = [*map(str, steps), *retiring]
        report = {"changed": True, "plan": words, "diff": _diff.of_plan(words), **known}
        wanted = Wanted(certificates, trust, steps, retired)
        if not self._task.check_mode:
            report.update(self._apply(wanted, store, task_vars))
        elif not self.notes.only_compares:
            report["observation"] = _observation.merged(observation, {"files": _predicted(wanted, store)})
        _note(self.notes, wanted, store, retired=[path for path in retired if path in observation["certificates"]])
        return report

    def _observation(self, wanted: Sequence[Any], task_vars: dict[str, Any]) -> tuple[Observation, bool]:
        """The state of the certificates, and whether the host had to be contacted for it. The fact is used if it has all files."""
        fact = _observation.current(task_vars)
        certificates, files = fact.get("certificates"), fact.get("files")
        if certificates is not None and files is not None:
            paths = [path for entry in wanted if entry.path in certificates for path in (entry.path, entry.key)]
            if all(path in files for path in paths):
                return {"certificates": certificates, "files": files}, False
        return self._remote({"state": "observed"}, task_vars)["observation"], True

    def _apply(self, wanted: Wanted, store: _authority.AuthorityStore, task_vars: dict[str, Any]) -> dict[str, Any]:
        signing = [(certificate, step) for certificate, step in wanted.certificates_with_steps() if step.signs]
        signed: dict[str, dict[str, Any]] = {}
        if signing:
            asked = [{**_sent(certificate), "rekey": step.rekey} for certificate, step in signing]
            requests = self._remote({"state": "requested", "certificates": asked}, task_vars)["requests"]
            signed = {
                certificate.path: _sign(store, certificate, requests[certificate.path])
                for certificate, _step in signing
            }
        installed = self._remote(
            {
                "state": "present",
                "certificates": [
                    {**_sent(certificate), **signed.get(certificate.path, {})}
                    for certificate, _step in wanted.certificates_with_steps()
                ],
                "trust": [
                    {**_sent(bundle), "content": _certificate_plan.build_trust_bundle(store, bundle)}
                    for bundle in wanted.trust_with_steps()
                ],
                "retired": list(wanted.retired),
            },
            task_vars,
        )
        return {
            "observation": installed["observation"],
            "signed": {path: _signed_summary(entry["content"]) for path, entry in signed.items()},
        }

    def _remote(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        self._executions += 1
        result: dict[str, Any] = self._execute_module(MODULE, module_args=arguments, task_vars=task_vars)
        if result.get("failed") or result.get("unreachable"):
            raise RemoteError(result)
        return result


@dataclasses.dataclass(frozen=True)
class Wanted:
    """The wanted certificates and bundles of a host, with the planned steps, and the paths of those that it no longer uses."""

    certificates: Sequence[_model.Certificate]
    trust: Sequence[_model.Trust]
    steps: Sequence[_plan.CertificateStep]
    retired: Sequence[str]

    def certificates_with_steps(self) -> list[tuple[_model.Certificate, _plan.CertificateStep]]:
        steps = {step.path: step for step in self.steps}
        return [
            (certificate, steps[certificate.path]) for certificate in self.certificates if certificate.path in steps
        ]

    def trust_with_steps(self) -> list[_model.Trust]:
        paths = {step.path for step in self.steps}
        return [bundle for bundle in self.trust if bundle.path in paths]


def _refuse_expelled(store: _authority.AuthorityStore, task_vars: Mapping[str, Any]) -> None:
    """The check of the module authorities, which renew_certificates does not run."""
    host, hosts = task_vars.get("inventory_hostname", ""), _cluster_topology.hosts_of(task_vars)
    _bans.find(task_vars, store).refuse([hosts[host].get("name", host) if host in hosts else host])


def _note(notes: _journal.Notes, wanted: Wanted, store: _authority.AuthorityStore, *, retired: Sequence[str]) -> None:
    bundles = {bundle.path: _certificate_plan.build_trust_bundle(store, bundle) for bundle in wanted.trust_with_steps()}
    contents = {
        **{
            one.path: [_sent(one), store.trusted(one.authority), step.rekey]
            for one, step in wanted.certificates_with_steps()
        },
        **{one.path: [_sent(one), bundles[one.path]] for one in wanted.trust_with_steps()},
    }
    for step in wanted.steps:
        notes.add(
            kind="certificate", name=step.path, action=step.verb, content=contents[step.path], details=step.reasons
        )
    for path in retired:
        notes.add(kind="certificate", name=path, action="retire")
    _preview.predict(notes.task, {path: hashlib.sha256(text.encode()).hexdigest() for path, text in bundles.items()})


def _predicted(wanted: Wanted, store: _authority.AuthorityStore) -> dict[str, File | None]:
    """The expected state of changed bundles in check mode, so that restarts are predicted. Skips authorities that do not exist yet."""
    bundles = [
        bundle
        for bundle in wanted.trust_with_steps()
        if all(store.exists(authority) for authority in bundle.authorities)
    ]
    return {
        bundle.path: {
            "digest": hashlib.sha256(_certificate_plan.build_trust_bundle(store, bundle).encode()).hexdigest(),
            "mode": bundle.mode,
            "owner": bundle.owner,
            "group": bundle.group,
            "changed": time.time(),
        }
        for bundle in bundles
    }


def _sign(
    store: _authority.AuthorityStore, certificate: _model.Certificate, request: Mapping[str, Any]
) -> dict[str, Any]:
    """Sign a certificate and return what the host has to install. Only the public key is taken from the request, never the names."""
    try:
        public_key = _x509.read_request(request["pem"]).public_key()
    except _x509.X509Error as error:
        raise _x509.X509Error(f"Signing {certificate.path} failed: {error}.") from None
    if _x509.key_type_of(public_key) != certificate.key_type:
        raise _x509.X509Error(
            f"Signing {certificate.path} failed: its key is of the type {_x509.key_type_of(public_key)}, but {certificate.key_type} is wanted. "
            f"Remove {certificate.key} on the host and run again."
        )
    subject = _x509.Subject(
        common_name=certificate.common_name,
        organizations=certificate.organizations,
        dns=certificate.dns,
        addresses=certificate.addresses,
        usages=certificate.usages,
    )
    content = store.sign(
        certificate.authority, subject, public_key=public_key, life=datetime.timedelta(days=certificate.days)
    )
    return {"content": content, "public_key": _x509.public_digest(public_key), "rekey": request["new_key"]}


def _signed_summary(pem: str) -> dict[str, str]:
    """Serial number and expiry of a signed certificate, for the result."""
    content = _x509.read_content(pem, ())
    return {"serial": content.serial, "not_after": _plan.day(content.not_after)} if content else {}


def _sent(entry: Any) -> dict[str, Any]:
    """A certificate or bundle as plain data for the module."""
    return {
        name: list(value) if isinstance(value, tuple) else value for name, value in dataclasses.asdict(entry).items()
    }
