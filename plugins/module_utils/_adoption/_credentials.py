# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the certificates, keys and kubeconfigs that kubeadm has left on a host."""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Collection, Iterable, Iterator

from .._host import _files, _host, _http, _units
from . import _containers, _copies, _file_uses, _model, _survey_model

CONFIGURATION = _survey_model.DIRECTORY
PKI = _survey_model.PKI
KUBELET = _file_uses.KUBELET_PKI

CA_KEYS = _file_uses.CA_KEYS
PAIRS = (
    f"{PKI}/apiserver",
    f"{PKI}/apiserver-etcd-client",
    f"{PKI}/apiserver-kubelet-client",
    f"{PKI}/front-proxy-client",
    f"{PKI}/etcd/peer",
    f"{PKI}/etcd/server",
)
"""A pair is a certificate and its key, named by their path without the suffix."""
KUBECONFIGS = tuple(
    f"{CONFIGURATION}/{name}.conf"
    for name in ("bootstrap-kubelet", "controller-manager", "kubelet", "scheduler", "super-admin")
)
"""Without admin.conf, which people and kube-vip use."""

ETCD_PEER_PAIR = f"{PKI}/etcd/peer"
KUBELET_SERVING_PAIR = f"{KUBELET}/kubelet"
REPLACEMENT_PAIRS = {ETCD_PEER_PAIR: "/etc/etcd/pki/peer", KUBELET_SERVING_PAIR: "/etc/kubernetes/kubelet/serving"}
"""Our members accept only peers with our common name, and our API servers verify kubelets.

With our certificates, those of kubeadm pass.
"""

KUBELET_KUBECONFIG = f"{CONFIGURATION}/kubelet.conf"

RELOAD_SECONDS = 10
RESTART_KUBELET = _model.make_step("restart kubelet", _units.systemctl, "restart", "kubelet.service")


def _list_pair_files(*pairs: str) -> list[str]:
    paths = []
    for pair in pairs:
        paths += [f"{pair}.key", f"{pair}.crt"]
    return paths


REPLACED_FILES = (*_list_pair_files(*REPLACEMENT_PAIRS), KUBELET_KUBECONFIG)


def _request_health(server: str) -> _http.HttpResponse:
    """Ask a server for its health. The status is 0 if it is down, or if the CA has not signed its certificate."""
    context = _http.create_tls_context(ca=f"{PKI}/ca.crt")
    return _http.send_request(f"{server}/healthz", context=context)


def _save_originals(paths: Iterable[str]) -> None:
    unsaved = [path for path in paths if not _copies.exists(path)]
    _copies.save(*unsaved)


def _replace_pair(pair: str) -> None:
    """Overwrite a pair of kubeadm with that of the collection."""
    _save_originals(_list_pair_files(pair))
    contents = [_files.read_file(path) or b"" for path in _list_pair_files(REPLACEMENT_PAIRS[pair])]
    if not all(contents):
        raise _host.HostError(f"{REPLACEMENT_PAIRS[pair]}.crt or its key is missing. Run again.")
    for path, content in zip(_list_pair_files(pair), contents):
        _files.write_file(path, content, mode="0600")


def plan_etcd_certificate() -> Iterator[_model.AdoptionStep]:
    """Give kubeadm's etcd our peer certificate. It needs no restart, because it reads the file for each connection."""
    current = [_files.read_file(path) for path in _list_pair_files(ETCD_PEER_PAIR)]
    wanted = [_files.read_file(path) for path in _list_pair_files(REPLACEMENT_PAIRS[ETCD_PEER_PAIR])]
    if current != wanted:
        yield _model.make_step(f"replace {ETCD_PEER_PAIR}.crt and its key", _replace_pair, ETCD_PEER_PAIR)


def plan_kubelet_certificate(url: str, *, timeout: int) -> Iterator[_model.AdoptionStep]:
    """Give kubeadm's kubelet our serving certificate, unless the CA has signed its own."""

    def is_trusted() -> bool:
        return _request_health(url).status != 0

    def replace() -> None:
        _replace_pair(KUBELET_SERVING_PAIR)
        if _host.wait_until(is_trusted, timeout=RELOAD_SECONDS):
            return
        RESTART_KUBELET.do()
        if not _host.wait_until(is_trusted, timeout=timeout):
            reason = _request_health(url).body
            raise _host.HostError(
                f"kubelet does not serve {KUBELET_SERVING_PAIR}.crt at {url} ({reason}). See 'journalctl --unit kubelet'."
            )

    if not is_trusted():
        yield _model.make_step(f"replace {KUBELET_SERVING_PAIR}.crt and its key", replace)


def plan_kubelet_endpoint(endpoint: str) -> Iterator[_model.AdoptionStep]:
    """Point the kubelet of a master to the endpoint of the cluster.

    With kubeadm it knows only its own API server. If a run were killed while that is down, the pods there would leave
    their Services.
    """
    text = _files.read_file(KUBELET_KUBECONFIG) or b""
    wanted = re.sub(rb"(?m)^( +server: ).*$", lambda match: match[1] + endpoint.encode(), text)

    def write() -> None:
        _save_originals([KUBELET_KUBECONFIG])
        _files.write_file(KUBELET_KUBECONFIG, wanted, mode="0600")

    if wanted != text and _request_health(endpoint).status:
        yield _model.make_step(f"set the server in {KUBELET_KUBECONFIG} to {endpoint}", write)
        yield RESTART_KUBELET


def plan_restore() -> Iterator[_model.AdoptionStep]:
    """Put back the certificates and the kubeconfig that the adoption has replaced."""
    saved = [path for path in REPLACED_FILES if _copies.exists(path)]
    yield from _copies.plan_restore(saved)
    if _copies.exists(KUBELET_KUBECONFIG):
        yield RESTART_KUBELET


def find_expired() -> list[str]:
    """Return the certificates that a rollback needs, and that expire within an hour.

    Nothing renews them while the collection runs the host.
    """
    paths = [f"{pair}.crt" for pair in PAIRS]
    paths.append(_file_uses.KUBELET_CLIENT)
    expiring = []
    for path in paths:
        original = _copies.DIRECTORY + path if _copies.exists(path) else path
        if not os.path.exists(original):
            continue
        completed = _host.run(["openssl", "x509", "-noout", "-checkend", "3600", "-in", original], check=False)
        if completed.code:
            expiring.append(original)
    return expiring


def find_obsolete(needed: Collection[str] = ()) -> tuple[list[str], dict[str, str]]:
    """Return the files to delete at the end, and those that stay, each with the container that mounts it.

    The C(needed) files are in neither result. CA keys never stay.
    """
    ca_keys = _find_ca_key_files()
    # Backup jobs and monitoring often use the certificates of etcd.
    pairs = [pair for pair in PAIRS if pair != f"{PKI}/etcd/server"]
    credentials = _list_pair_files(*pairs)
    credentials.append(f"{PKI}/{_survey_model.TOKEN_KEY}")
    credentials += KUBECONFIGS
    credentials += sorted(glob.glob(f"{KUBELET}/kubelet*"))
    credentials += [_copies.DIRECTORY + path for path in REPLACED_FILES]
    credentials = [path for path in credentials if path not in needed]

    mounted = {}
    for container in _containers.list_running():
        for path in container.mounts:
            if path in credentials:
                mounted[path] = container.name
    to_delete = [path for path in credentials + ca_keys if os.path.lexists(path) and path not in mounted]
    return to_delete, mounted


def _find_ca_key_files() -> list[str]:
    """Return the CA keys and all copies of them in kubeadm's directory, in the order of deletion."""
    contents = [_files.read_file(path) for path in CA_KEYS]
    keys = {content for content in contents if content}
    sizes = {len(key) for key in keys}
    paths = set(CA_KEYS)
    for path in _copies.find_files([CONFIGURATION]):
        if os.path.getsize(path) in sizes and _files.read_file(path) in keys:
            paths.add(path)
            paths.add(os.path.realpath(path))
    # The originals go last, because the next run needs them to find the copies.
    return sorted(paths, key=lambda path: (path in CA_KEYS, path))
