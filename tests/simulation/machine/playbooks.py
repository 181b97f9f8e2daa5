"""The order of the tasks in each playbook, and their effect on the modelled hosts.

This repeats the files in playbooks/. If you move a task there that is called here, move it here too.
"""

from __future__ import annotations

import dataclasses
import datetime
import json
import os
import time
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model as _pool_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._base import Refused
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _bans
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _cache
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _backup_check_step,
    _restore_source_step,
    _snapshot,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _expulsion, _tokens
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authorities_action,
    _authority,
    _key_sources,
    _passphrases_step,
    _pki_archive_step,
    _pool_secrets,
    _rotation_step,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import (
    _access_record_step,
    _archived,
    _cluster_records_step,
    _files,
    _inventory_records,
    _revision,
    _unwritten,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import (
    _remote_snapshot_step,
    _remote_state_step,
)
from tests import snapshots
from tests.bench.played.machine import KEY
from tests.simulation.machine.model import ApiServer, Etcd, Host, Identity
from tests.simulation.machine.run import POOL, Run

CAS = ("kubernetes", "etcd", "front_proxy")
ROTATED = {
    "rotate_ca": (*CAS, "pools"),
    "rotate_keys": ("encryption", "service_account"),
    "rotate_all": (*CAS, "pools", "encryption", "service_account", "pool_tokens"),
}
CA_DAYS = 36500
"""CAs begin at the time of the model, and have to be valid by the real clock too."""
SECRET_PATH = "/registry/secrets/default/password"
TOKEN_PATH = "/registry/secrets/kube-system/bootstrap-token-web"


class Unhealthy(Refused):
    """The model stops the run, in place of the real checks for reachable hosts, quorum and readiness."""


def site(run: Run) -> None:
    run.begin("change")
    _require_healthy_cluster(run)
    _prepare(run)
    _apply(run)
    _unlock(run)


def status(run: Run) -> None:
    run.begin("report")
    findings = sorted(finding.category for finding in run.memory.findings)
    run.report = f"findings: {findings}, bans: {sorted(run.topology['expelled'].values())}"


def kubeconfig(run: Run) -> None:
    """Revoke a person, as with pki_user_revoke=true."""
    run.begin("upkeep")
    _require_healthy_cluster(run)
    options = {"user": run.step.value("pki_user"), "pki_directory": run.checkout.pki_directory}
    run.call(_access_record_step, state="revoked", **options)
    authorization = _render_authorization(run, run.open_pki())
    for master in run.cluster.ready_masters:
        run.cluster.change_host(master, api_server=dataclasses.replace(master.api_server, authorization=authorization))
    _unlock(run)


def backup(run: Run) -> None:
    run.begin("upkeep")
    if not run.cluster.has_quorum:
        raise Unhealthy("etcd has no quorum.")
    _save_backup(run)
    _unlock(run)


def rotate(run: Run) -> None:
    run.begin("change")
    _require_healthy_cluster(run)
    names = sorted(run.step.names("rotate_only")) or list(ROTATED[run.step.verb])
    options = {
        "names": names,
        "pki_directory": run.checkout.pki_directory,
        "days": CA_DAYS,
        "allow_workspace": True,
        "everything": run.step.verb == "rotate_all",
        "ignore_outdated_clients": True,
        "token_seconds": float(run.step.value("rotate_token_seconds") or 3700),
    }
    for stage in ("add", "use", "drop"):
        if stage == "drop":
            if "encryption" in names:
                _write_secret(run)
            registered = run.variables["hostvars"][run.inventory.masters[0]]
            registered["rotate_encryption"] = {"keys": [run.cluster.etcd.key_name]}
            registered["rotate_tokens"] = {"secrets": []}
        run.call(_rotation_step, stage=stage, **options)
        _prepare(run)
        _apply(run)
        run.observe()
        if stage == run.step.value("rotate_until"):
            break
    run.call(_rotation_step, stage="end", **options)
    _save_backup(run)
    _unlock(run)


def rotate_passphrases(run: Run) -> None:
    run.begin("use")
    run.call(
        _passphrases_step,
        pki_directory=run.checkout.pki_directory,
        archive_directory=run.checkout.snapshot_directory,
        passphrase=run.passphrase,
        former_passphrases=run.former_passphrases,
        allow_workspace=True,
    )
    run.call(_cluster_records_step)
    _unlock(run)


def remove(run: Run) -> None:
    """Expel a worker, as with remove_compromised=true."""
    run.begin("change")
    _require_healthy_cluster(run)
    if not run.cluster.ready_masters:
        raise Unhealthy("No API server is ready.")
    name = run.step.value("remove_hosts")
    if name not in run.topology["expelled"]:
        ban = _expulsion.create_expulsion(name, now=time.time())
        _inventory_records.add_expulsions([ban], directory=run.checkout.directory)
    run.call(_cluster_records_step)
    _prepare(run)
    _apply(run)
    run.cluster.nodes.discard(name)
    _unlock(run)
    run.checkout.inventory = run.inventory


def restore(run: Run) -> None:
    cluster = run.cluster
    _unwritten.set_scope("all")
    _archived.take_newest(run.checkout.directory, run.open_pki(), _key_sources.KeySources(None, {}, masters=[]))
    run.begin("restore")
    saved = run.checkout.list_backups(".db") or ["none.db"]
    choices = {"first": saved[0], "last": saved[-1], "latest": "latest"}
    options = {
        "archive_directory": run.checkout.snapshot_directory,
        "snapshot_directory": run.checkout.snapshot_directory,
        "pki_directory": run.checkout.pki_directory,
        "archive_passphrase": run.passphrase,
        "older_keys": run.wants_older_keys,
        "confirmed": True,
    }
    snapshot = run.call(_restore_source_step, snapshot=choices[run.step.value("restore_snapshot")], **options)[
        "snapshot"
    ]
    _require_reachable_hosts(run)
    if len(run.masters) < cluster.setup.masters:
        raise Unhealthy("The model cannot change the members of etcd.")
    access = {"path": snapshot, "pki_directory": run.checkout.pki_directory, "has_quorum": cluster.has_quorum}
    run.call(_access_record_step, state="restored", **access)
    _prepare(run)
    prepared = run.call(_restore_source_step, snapshot=snapshot, state="prepared", **options)["path"]

    for master in run.masters:
        cluster.change_host(master, api_server=None)
    for master in run.masters:
        master.is_installed = True
    values = {value.path: value.content for value in _snapshot.read_values(Path(prepared))}
    data = dataclasses.asdict(cluster.snapshots[os.path.basename(snapshot)])
    data["secret"] = values[SECRET_PATH]
    if TOKEN_PATH not in values:
        data["token"] = ""
    cluster.change_etcd(**data)

    run.observe()
    _apply(run)
    run.ask_witnesses("report", again=True)
    _unlock(run)


PLAYBOOKS = {
    "site": site,
    "backup": backup,
    "kubeconfig": kubeconfig,
    "status": status,
    "rotate_ca": rotate,
    "rotate_keys": rotate,
    "rotate_all": rotate,
    "rotate_passphrases": rotate_passphrases,
    "remove": remove,
    "restore": restore,
}


def _require_reachable_hosts(run: Run) -> None:
    if not run.hosts or not all(host.is_up for host in run.hosts):
        raise Unhealthy("A host is unreachable.")


def _require_healthy_cluster(run: Run) -> None:
    _require_reachable_hosts(run)
    if run.cluster.nodes and not run.cluster.has_quorum:
        raise Unhealthy("etcd has no quorum.")


def _prepare(run: Run) -> None:
    """Follow stages/prepare.yml: check the CAs, send the keys, store the records, and install certificates."""
    run.call(
        _authorities_action,
        pki_directory=run.checkout.pki_directory,
        hosts=run.topology["in_use"],
        days=CA_DAYS,
        allow_workspace=True,
        restores=run.step.verb == "restore",
    )
    if run.cluster.setup.team:
        _pin_program(run)
    _send_state(run, required="pki")
    run.call(_cluster_records_step)
    store = run.open_pki()
    bundles = {ca: store.read_trusted(ca) for ca in CAS}
    issued: dict[str, str] = {}
    for host in run.hosts:
        identities = {}
        for ca in CAS if host.is_master else CAS[:1]:
            issuer = run.checkout.pki[f"{ca}/ca.crt"].decode()
            old = host.identities.get(ca)
            if old and old.issuer == issuer:
                identities[ca] = Identity(old.certificate, issuer, bundles[ca])
                continue
            if ca not in issued:
                issued[ca] = _issue_certificate(store, ca)
            identities[ca] = Identity(issued[ca], issuer, bundles[ca])
        run.cluster.change_host(host, identities=identities)


def _pin_program(run: Run) -> None:
    """Each password comes with a program, so that runs write to a file of Git."""
    cache = _cache.ArtifactCache(str(_run_folder.path("cache")))
    checksum_file = _cache.ChecksumFile(f"{run.checkout.directory}/{_revision.PINS}", cache)
    checksum_file.add({f"program/{run.inventory.password}/amd64/program": "0" * 64})


def _issue_certificate(store: _authority.AuthorityStore, ca: str) -> str:
    subject = _x509.Subject(common_name="host")
    try:
        return store.sign(ca, subject, public_key=KEY.public_key(), life=datetime.timedelta(days=365))
    except _authority.AuthorityError as error:
        raise Refused(str(error)) from error


def _apply(run: Run) -> None:
    """Follow the stages control_plane, nodes and finish."""
    cluster = run.cluster
    store = run.open_pki()
    if run.masters:
        _start_api_servers(run, store)
    for host in run.hosts:
        cluster.nodes.add(host.name)
        cluster.change_host(host, is_installed=True, balanced=run.inventory.masters)
    if not run.masters:
        return
    cluster.password = run.inventory.password
    if not cluster.etcd.secret:
        _write_secret(run)
    cluster.change_etcd(root_bundle=run.masters[0].identities["kubernetes"].bundle)
    if cluster.setup.pool:
        version = run.inventory.token_version
        old_record = _files.read(run.checkout.directory, _tokens.FILE)
        new_record = _tokens.raise_versions(old_record, {POOL: version})
        if new_record != old_record:
            _files.write(run.checkout.directory, _tokens.FILE, new_record)
        cluster.change_etcd(token=_pool_secrets.derive_token(store, POOL, version), token_version=version)


def _start_api_servers(run: Run, store: _authority.AuthorityStore) -> None:
    """Start those that are down, and then restart the others one at a time."""
    api_server = ApiServer(
        signing_key=store.read_service_account_key(),
        public_keys=store.read_service_account_public_keys(),
        encryption_keys=tuple(key["name"] for key in store.read_encryption_entries()),
        authorization=_render_authorization(run, store),
    )
    pool_record = _pool_secrets.render_record(store, run.topology["pools"]) if run.cluster.setup.pool else ""
    for master in sorted(run.masters, key=lambda host: host.api_server is not None):
        former = master.api_server
        if former not in (None, api_server):
            _require_other_api_servers(run, master)
        run.cluster.change_host(master, is_installed=True, api_server=api_server, pool_record=pool_record)
        if run.cluster.etcd.key_name not in ("", *api_server.encryption_keys):
            run.cluster.change_host(master, api_server=former or api_server)
            raise Refused(f"The API server of {master.name} cannot decrypt the Secrets.")


def _render_authorization(run: Run, store: _authority.AuthorityStore) -> str:
    lines = [f"# {line}" for line in _bans.find(run.variables, store).lines.values()]
    return "\n".join([*lines, "kind: AuthorizationConfiguration"])


def _require_other_api_servers(run: Run, master: Host) -> None:
    ready = {host.name for host in run.cluster.ready_masters}
    if not ready.issuperset(run.inventory.masters):
        raise Unhealthy(f"{master.name} is not restarted, because another API server is down.")


def _write_secret(run: Run) -> None:
    key = run.open_pki().read_encryption_entries()[0]
    plain = snapshots.stored_object({"password": "secret"}, kind="Opaque")
    run.cluster.change_etcd(secret=snapshots.encrypted(plain, key))


def _save_backup(run: Run) -> None:
    """Follow stages/backup.yml. It keeps as few copies as the simulation of the playbooks."""
    cluster = run.cluster
    stamp = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(cluster.time))
    snapshot = Path(run.checkout.snapshot_directory, f"{stamp}.db")
    options = {"pki_directory": run.checkout.pki_directory, "passphrase": run.passphrase}
    archive = run.call(
        _pki_archive_step, path=f"{snapshot.parent}/{stamp}.pki.vault", keep=1, confirmed_only=True, **options
    )
    snapshot.parent.mkdir(exist_ok=True)
    snapshots.write(snapshot, _encode_values(cluster.etcd))
    cluster.snapshots[snapshot.name] = cluster.etcd
    cluster.count_change("m1")
    _send_state(run, required="all")
    check = run.call(_backup_check_step, archive=archive.get("path"), snapshot=str(snapshot), **options)
    if cluster.setup.remote and check["fits"]:
        run.call(
            _remote_snapshot_step,
            remote=cluster.storage.path,
            path=str(snapshot),
            pki_directory=run.checkout.pki_directory,
            keep=2,
        )
    if check["backup"] == "whole":
        cluster.good_backups.add(snapshot.name)
    run.call(_cluster_records_step, backup=check["backup"])
    if check["problem"]:
        raise Refused(check["problem"])


def _encode_values(etcd: Etcd) -> dict[str, bytes]:
    values = {
        SECRET_PATH: etcd.secret,
        "/registry/configmaps/kube-system/kube-root-ca.crt": snapshots.stored_object({"ca.crt": etcd.root_bundle}),
    }
    if etcd.token:
        token_id, token_secret = etcd.token.split(".")
        token = {
            "token-id": token_id,
            "token-secret": token_secret,
            "auth-extra-groups": _pool_model.get_token_group(POOL),
        }
        values[TOKEN_PATH] = snapshots.stored_object(token, kind="bootstrap.kubernetes.io/token")
    if etcd.token_version:
        settings = json.dumps({"pools": {POOL: {"token_version": etcd.token_version}}})
        path = f"/registry/configmaps/kube-system/{_pool_model.APPROVER_OBJECT}"
        values[path] = snapshots.stored_object({"settings.json": settings})
    return values


def _send_state(run: Run, *, required: str) -> None:
    if run.cluster.setup.remote:
        run.call(
            _remote_state_step, pki_directory=run.checkout.pki_directory, passphrase=run.passphrase, required=required
        )


def _unlock(run: Run) -> None:
    """Follow stages/unlock.yml."""
    if run.cluster.setup.remote:
        run.call(_cluster_records_step)
        _send_state(run, required="all")
    run.call(_cluster_records_step, finished=True)
