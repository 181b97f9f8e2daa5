# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the certificates, keys and kubeconfigs that kubeadm has left on a host."""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Iterable, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import (
    _containers,
    _copies,
    _model,
    _survey_model,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _http, _units

CONFIGURATION, PKI, KUBELET = _survey_model.DIRECTORY, _survey_model.PKI, "/var/lib/kubelet/pki"

CA_KEYS = tuple(f"{PKI}/{name}.key" for name in _survey_model.AUTHORITIES.values())
PAIRS = tuple(
    f"{PKI}/{name}"
    for name in (
        "apiserver",
        "apiserver-etcd-client",
        "apiserver-kubelet-client",
        "front-proxy-client",
        "etcd/peer",
        "etcd/server",
    )
)
KUBECONFIGS = tuple(
    f"{CONFIGURATION}/{name}.conf"
    for name in ("bootstrap-kubelet", "controller-manager", "kubelet", "scheduler", "super-admin")
)
"""Without admin.conf, which people and kube-vip use."""

PEER, SERVING = f"{PKI}/etcd/peer", f"{KUBELET}/kubelet"
LENT = {PEER: "/etc/etcd/pki/peer", SERVING: "/etc/kubernetes/kubelet/serving"}
"""Our members accept only peers with our common name, and our API servers verify kubelets. With our certificates, those of kubeadm pass."""

OF_KUBELET = f"{CONFIGURATION}/kubelet.conf"

RELOAD_SECONDS = 10
RESTART = _model.step("restart kubelet", _units.systemctl, "restart", "kubelet.service")


def _files_of(*pairs: str) -> list[str]:
    return [f"{pair}.{suffix}" for pair in pairs for suffix in ("key", "crt")]


REPLACED = (*_files_of(*LENT), OF_KUBELET)


def _ask(server: str) -> _http.Answer:
    return _http.http_request(f"{server}/healthz", context=_http.tls_context(ca=f"{PKI}/ca.crt"))


def _keep_once(paths: Iterable[str]) -> None:
    _copies.keep(*(path for path in paths if not _copies.exists(path)))


def _lend(pair: str) -> None:
    _keep_once(_files_of(pair))
    contents = [_files.read_file(path) or b"" for path in _files_of(LENT[pair])]
    if not all(contents):
        raise _host.HostError(f"{LENT[pair]}.crt or its key is missing. Run again.")
    for path, content in zip(_files_of(pair), contents):
        _files.write_file(path, content, mode="0600")


def lend_to_etcd() -> Iterator[_model.Step]:
    """etcd reads its certificate for each connection."""
    if list(map(_files.read_file, _files_of(PEER))) != list(map(_files.read_file, _files_of(LENT[PEER]))):
        yield _model.step(f"replace {PEER}.crt and its key", _lend, PEER)


def lend_to_kubelet(url: str, *, timeout: int) -> Iterator[_model.Step]:
    def replace() -> None:
        _lend(SERVING)
        if not _host.wait_until(lambda: _ask(url).status != 0, timeout=RELOAD_SECONDS):
            RESTART.do()
            if not _host.wait_until(lambda: _ask(url).status != 0, timeout=timeout):
                raise _host.HostError(
                    f"kubelet does not serve {SERVING}.crt at {url} ({_ask(url).body}). See 'journalctl --unit kubelet'."
                )

    if not _ask(url).status:
        yield _model.step(f"replace {SERVING}.crt and its key", replace)


def detach_kubelet(endpoint: str) -> Iterator[_model.Step]:
    """The kubelet of a master knows only its own API server. If a run is killed while that is down, the pods there would leave their Services."""
    text = _files.read_file(OF_KUBELET) or b""
    wanted = re.sub(rb"(?m)^( +server: ).*$", lambda found: found[1] + endpoint.encode(), text)

    def write() -> None:
        _keep_once([OF_KUBELET])
        _files.write_file(OF_KUBELET, wanted, mode="0600")

    if wanted != text and _ask(endpoint).status:
        yield _model.step(f"set the server in {OF_KUBELET} to {endpoint}", write)
        yield RESTART


def take_back() -> Iterator[_model.Step]:
    yield from _copies.undo(filter(_copies.exists, REPLACED))
    if _copies.exists(OF_KUBELET):
        yield RESTART


def expired() -> list[str]:
    """Those that a rollback needs, and that end within an hour. Nothing renews them while the collection runs the host."""
    paths = [*(f"{pair}.crt" for pair in PAIRS), f"{KUBELET}/kubelet-client-current.pem"]
    originals = filter(os.path.exists, (_copies.DIRECTORY * _copies.exists(path) + path for path in paths))
    return [
        path
        for path in originals
        if _host.run(["openssl", "x509", "-noout", "-checkend", "3600", "-in", path], check=False).code
    ]


def obsolete() -> tuple[list[str], dict[str, str]]:
    """The files to delete at the end, and those that stay, each with the container that mounts it. CA keys never stay."""
    keys = {content for path in CA_KEYS if (content := _files.read_file(path))}
    sizes = set(map(len, keys))
    copies = [
        path
        for path in _copies.files_in([CONFIGURATION])
        if os.path.getsize(path) in sizes and _files.read_file(path) in keys
    ]
    # The originals go last, because the next run needs them to find the copies.
    of_authorities = sorted(
        {*copies, *map(os.path.realpath, copies), *CA_KEYS}, key=lambda path: (path in CA_KEYS, path)
    )
    # Backup jobs and monitoring often use the certificates of etcd.
    others = [
        *_files_of(*(pair for pair in PAIRS if pair != f"{PKI}/etcd/server")),
        f"{PKI}/{_survey_model.TOKEN_KEY}",
        *KUBECONFIGS,
        *sorted(glob.glob(f"{KUBELET}/kubelet*")),
    ]
    others += [_copies.DIRECTORY + path for path in REPLACED]
    used = {path: one.name for one in _containers.running() for path in one.mounts if path in others}
    return [path for path in (*others, *of_authorities) if os.path.lexists(path) and path not in used], used
