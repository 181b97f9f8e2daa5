# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: applies the definition of a pool to a machine.

It uses the same code as the modules do for the hosts of the inventory.
"""

from __future__ import annotations

import base64
import ipaddress
import json
import os
import shutil
import socket
import urllib.parse
import urllib.request
from collections.abc import Mapping
from typing import Any

from .. import _component_table, _reservations
from .._artifacts import _apply as _artifacts_apply
from .._artifacts import _observe as _artifacts_observe
from .._components import _apply, _observe, _outdated_pods
from .._components import _model as _components_model
from .._host import _files, _host, _http, _network, _platform, _search_domains, _system, _units
from .._packages import _locks
from .._reset import _host_reset, _reset_plan
from . import _credentials, _model, _request
from ._definition import Definition

PACKAGE_SECONDS = 900


def find_name(definition: Definition) -> str:
    """Return the node name of this machine."""
    command = definition["name_command"]
    raw_name = _host.run(["sh", "-c", command]).out if command else socket.gethostname()
    name = raw_name.strip().lower()
    if problem := _request.check_node_name(name):
        raise _host.HostError(
            f"The name {name!r} of this machine {problem}. Change it, or set name_command for the pool."
        )
    return name


def list_addresses() -> list[str]:
    return [str(address.ip) for _interface, address in _network.list_ipv4_addresses() if not address.ip.is_loopback]


def find_address(definition: Definition) -> str:
    """Return the first address of this machine in the network of its pool."""
    own_addresses = list_addresses()
    network = ipaddress.IPv4Network(definition["network"])
    for address in own_addresses:
        if ipaddress.IPv4Address(address) in network:
            return address
    listed = ", ".join(own_addresses) or "none"
    raise _host.HostError(f"This machine has no address in {network}, the network of its pool. It has {listed}.")


def install_packages(definition: Definition) -> None:
    """Install the packages whose commands are missing."""
    manager = "dnf" if os.path.exists("/etc/redhat-release") else "apt-get"
    packages = definition["packages"][manager]
    missing_commands = [command for command in packages if not shutil.which(command, path=_host.SEARCH_PATH)]
    missing = sorted({packages[command] for command in missing_commands})
    if not missing:
        return
    _host.log(f"Installing {', '.join(missing)}.")
    if manager == "apt-get":
        _locks.run([manager, "update"], timeout=PACKAGE_SECONDS, report=_host.log)
    _locks.run([manager, "install", "-y", *missing], timeout=PACKAGE_SECONDS, report=_host.log)


def write_if_changed(path: str, content: bytes, *, mode: str = "0644") -> None:
    if _files.read_file(path) != content:
        _files.make_parent_directory(path)
        _files.write_file(path, content, mode=mode)


def install_certificates(definition: Definition) -> None:
    """Copy the key and the certificates to where the components of every worker have theirs."""
    for path, usage in definition["certificates"].items():
        write_if_changed(f"{path.removesuffix('.crt')}.key", _files.read_file(_credentials.KEY) or b"", mode="0600")
        write_if_changed(path, _files.read_file(_credentials.get_certificate_path(usage)) or b"")


class _NoRedirects(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, *_arguments: Any, **_options: Any) -> None:
        """Leave redirects to the caller."""


def open_url(url: str, *, method: str, headers: Mapping[str, str], timeout: float, **_ansible_options: Any) -> Any:
    """Replace Ansible's function of this name as far as downloads need it. A machine has no Ansible."""
    parts = urllib.parse.urlsplit(url)
    login, _at, server = parts.netloc.rpartition("@")
    all_headers = dict(headers)
    if login:
        credentials = base64.b64encode(urllib.parse.unquote_to_bytes(login)).decode()
        all_headers["Authorization"] = f"Basic {credentials}"
    bare_url = parts._replace(netloc=server).geturl()
    request = urllib.request.Request(bare_url, method=method, headers=all_headers)  # noqa: S310 - URLs of the inventory
    return urllib.request.build_opener(_NoRedirects).open(request, timeout=timeout)


def install_binaries(definition: Definition) -> None:
    architecture = _platform.describe()["architecture"]
    if architecture not in definition["programs"]:
        raise _host.HostError(
            f"This machine has the architecture {architecture}. Add it to the architectures of its pool."
        )
    with _files.hold_lock("artifacts"):
        digests = _files.DigestCache(_artifacts_observe.DIGESTS).load()
        remedy = "See that the machine reaches this server"
        _artifacts_apply.ArtifactInstaller(
            definition["programs"][architecture], digests, open_url=open_url, download_remedy=remedy
        ).apply()
        digests.save()


def get_versions(definition: Definition) -> dict[str, str]:
    """Return the version of each package. Binaries are at .../PACKAGE/VERSION/NAME."""
    architecture = _platform.describe()["architecture"]
    versions = {}
    for file in definition["programs"][architecture]["files"]:
        package, version = file["path"].split("/")[-3:-1]
        versions[package] = version
    return versions


def describe_outdated_pods(wanted: Mapping[str, str]) -> str:
    """Say how the running pods differ from the wanted versions of the container runtime."""
    reasons = {reason for reason, _pod in _outdated_pods.find_runtime_reasons(wanted)}
    return " and ".join(sorted(reasons))


def build_components(
    definition: Definition, *, name: str, address: str, resolver: str
) -> list[_components_model.Component]:
    """Return the components of the definition, with the values of this machine in place of the placeholders."""
    text = json.dumps(definition["components"])
    kernel = _platform.describe_kernel([])
    values = {
        _model.NAME_PLACEHOLDER: name,
        _model.ADDRESS_PLACEHOLDER: address,
        _model.RESOLVER_PLACEHOLDER: resolver,
        _model.MEBIBYTES_PLACEHOLDER: _reservations.reserve_mebibytes(["node"], memory_class=kernel["memory_class"]),
        _model.MILLICORES_PLACEHOLDER: _reservations.reserve_millicores(["node"], cpus=kernel["cpus"]),
    }
    for placeholder, value in values.items():
        text = text.replace(placeholder, str(value))
    return [_components_model.parse(entry) for entry in json.loads(text)]


def refuse_other_runtime(definition: Definition) -> None:
    if former := _component_table.select_former_runtime(definition["kinds"], _observe.read_records()):
        raise _host.HostError(
            f"This machine runs {former[0]}, but its pool now has another container runtime. Replace the machine."
        )


def refuse_other_ca(definition: Definition, *, server: str) -> None:
    """Fail unless the CAs of a definition verify the API server.

    A restore of etcd may bring back a definition with a dropped CA. With that, the agent could never reach the API
    again.
    """
    path = f"{_credentials.DIRECTORY}/next-ca.crt"
    write_if_changed(path, "".join(definition["trust"].values()).encode())
    answer = _http.send_request(f"{server}/readyz", context=_http.create_tls_context(ca=path))
    if not answer.status:
        raise _host.HostError(
            f"With the CAs of the revision {definition['revision']}, "
            f"{server} cannot be reached: {answer.body}. Run site."
        )


def _prepare_resolver(definition: Definition) -> str:
    """Return the path of the resolv.conf for pods."""
    resolver = _system.find_resolver()
    if not (definition.get("drops_wildcard_search") and resolver["without_wildcards"]):
        return resolver["path"]
    write_if_changed(_search_domains.POD_FILE, resolver["without_wildcards"].encode())
    return _search_domains.POD_FILE


def start_components(definition: Definition, claim: _request.NodeClaim) -> None:
    """Start or restart what differs, and remove what the definition no longer has."""
    for path, text in definition["trust"].items():
        write_if_changed(path, text.encode())
    wanted = build_components(
        definition, name=claim.name, address=claim.address, resolver=_prepare_resolver(definition)
    )
    names = {component.name for component in wanted}
    former = [
        _components_model.Component(name, state=_components_model.ABSENT)
        for name in _observe.read_records()
        if name not in names
    ]
    with _files.hold_lock("components"):
        digests = _files.DigestCache().load()
        applier = _apply.ComponentApplier(wait=True)
        try:
            for component in (*wanted, *former):
                applier.add(_apply.ComponentOnHost(component, digests))
            applier.finish()
        except _apply.NotReadyError as error:
            # Without the journal, which may quote a secret. Every node can read this message.
            outcome = "It runs again as before. " if error.rolled_back else ""
            raise _host.HostError(
                f"{error.component} did not become ready: {error.cause}. {outcome}Read its journal."
            ) from error
        digests.save()


def restart_api_clients() -> None:
    """Begin to restart the running components that watch the API.

    They may not become ready before a revision tells them the new masters.
    """
    installed = _observe.read_records()
    api_clients = [component.name for component in _component_table.iter_components() if component.identity]
    units = [f"{name}.service" for name in api_clients if name in installed]
    if units:
        _units.systemctl("try-restart", "--no-block", *units)


def reset(*, pods_only: bool) -> None:
    """End all pods. Unless C(pods_only) is set, also remove the components."""
    options = {
        "pods_only": pods_only,
        "delete_data": False,
        "grace_period": 10,
        "runtime_directories": _reset_plan.RUNTIME_DIRECTORIES,
    }
    host = _host_reset.HostReset(options)
    host.apply(host.plan())
