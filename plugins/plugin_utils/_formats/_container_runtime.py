# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: writes registries, proxies and runtime classes in the format of each container runtime, and finds errors in them."""

from __future__ import annotations

import base64
import json
import re
import urllib.parse
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _settings, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats import _toml

CONTAINERD, CRIO, DOCKER = "containerd", "crio", "docker"

# cri-dockerd gives kubelet URLs without a scheme, which break kubectl exec: https://github.com/Mirantis/cri-dockerd/issues/569.
# The role workers avoids that with the feature gate ExtendWebSocketsToKubelet. From this version on, kubelet does not start with it turned off.
NO_DOCKER_FROM = (1, 38)

DOCKER_HUB = "docker.io"
CERTIFICATES = {CONTAINERD: "/etc/containerd/certs.d", CRIO: "/etc/containers/certs.d", DOCKER: "/etc/docker/certs.d"}
"""Each runtime reads the CA of a registry from a folder with the name of the registry."""

CONTAINERD_LOGINS = "/etc/containerd/logins.toml"
CRIO_LOGINS = "/etc/crio/logins.json"
CRIO_REGISTRIES = "/etc/containers/registries.conf.d/50-quorate.conf"

_REGISTRY = re.compile(r"[A-Za-z0-9][A-Za-z0-9.-]*(:\d+)?")
_URL = re.compile(r"https?://[A-Za-z0-9][^\s\"'\\]*")
_HANDLER = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")


# --- settings ----------------------------------------------------------------------------------------------------------


def common(
    runtime: str, *, registries: Mapping[str, Any], proxy: Mapping[str, Any], classes: Mapping[str, Any]
) -> dict[str, Any]:
    """The settings that all runtimes have, as C(config) for the configuration file of this one, and C(files) as the module components takes them."""
    return {
        "config": _config(runtime, registries=registries, classes=classes),
        "files": [
            *_registry_files(runtime, registries),
            *_login_files(runtime, _logins(registries)),
            *_proxy_files(runtime, proxy),
        ],
    }


def _config(runtime: str, *, registries: Mapping[str, Any], classes: Mapping[str, Any]) -> dict[str, Any]:
    if runtime == DOCKER:
        return {"registry-mirrors": registries.get(DOCKER_HUB, {}).get("mirrors") or []}
    handlers = {name: _handler(runtime, given) for name, given in classes.items()}
    if runtime == CONTAINERD:
        runtimes = (
            {"plugins": {"io.containerd.cri.v1.runtime": {"containerd": {"runtimes": handlers}}}} if handlers else {}
        )
        return {**({"imports": [CONTAINERD_LOGINS]} if _logins(registries) else {}), **runtimes}
    image = {"global_auth_file": CRIO_LOGINS} if _logins(registries) else {}
    return {"crio": {"image": image, "runtime": {"runtimes": handlers}}}


def _handler(runtime: str, given: Mapping[str, Any]) -> dict[str, Any]:
    """The settings of a runtime class. All but C(path) are already in the format of the runtime."""
    path, own = given.get("path"), {name: value for name, value in given.items() if name != "path"}
    defaults: Mapping[str, Any] = {
        CONTAINERD: {"runtime_type": "io.containerd.runc.v2", "options": {"BinaryName": path, "SystemdCgroup": True}},
        CRIO: {"runtime_path": path},
    }
    return _settings.merge(defaults[runtime] if path else {}, own)


def _registry_files(runtime: str, registries: Mapping[str, Any]) -> list[dict[str, Any]]:
    """CAs and mirrors. The runtimes read these files again when they change, so they are not restarted."""
    found = [_file(_ca(runtime, name), given["ca"]) for name, given in registries.items() if given.get("ca")]
    if runtime == CONTAINERD:
        for name, given in registries.items():
            if given.get("mirrors") or given.get("ca"):
                found.append(
                    _file(f"{CERTIFICATES[runtime]}/{name}/hosts.toml", _toml.to_toml(_hosts(name, registries)))
                )
    elif runtime == CRIO:
        mirrored = [
            {"location": name, "mirror": [_location(mirror) for mirror in given["mirrors"]]}
            for name, given in registries.items()
            if given.get("mirrors")
        ]
        found.append(
            _file(CRIO_REGISTRIES, _toml.to_toml({"unqualified-search-registries": [DOCKER_HUB], "registry": mirrored}))
        )
    return found


def _file(path: str, content: str) -> dict[str, Any]:
    return {"path": path, "content": content, "mode": "0600", "restart": False}


def _ca(runtime: str, name: str) -> str:
    return f"{CERTIFICATES[runtime]}/{name}/ca.crt"


def _hosts(name: str, registries: Mapping[str, Any]) -> dict[str, Any]:
    """Content of C(hosts.toml) of a registry. A mirror that is also listed as a registry has a CA of its own."""

    def authority(registry: str) -> dict[str, Any]:
        return {"ca": _ca(CONTAINERD, registry)} if registries.get(registry, {}).get("ca") else {}

    hosts = {}
    for mirror in registries[name].get("mirrors") or ():
        url = urllib.parse.urlsplit(mirror)
        path = url.path.strip("/")
        # With a path, such as that of a project in Harbor, images are at /v2/PATH/IMAGE.
        place, override = (f"/v2/{path}", {"override_path": True}) if path else ("", {})
        hosts[f"{url.scheme}://{url.netloc}{place}"] = {
            "capabilities": ["pull", "resolve"],
            **override,
            **authority(url.netloc),
        }
    return {**authority(name), **({"host": hosts} if hosts else {})}


def _location(mirror: str) -> dict[str, Any]:
    scheme, _separator, place = mirror.partition("://")
    return {"location": place.rstrip("/"), **({"insecure": True} if scheme == "http" else {})}


def _logins(registries: Mapping[str, Any]) -> dict[str, tuple[str, str]]:
    return {name: (given["username"], given["password"]) for name, given in registries.items() if given.get("username")}


def _login_files(runtime: str, logins: Mapping[str, tuple[str, str]]) -> list[dict[str, Any]]:
    if not logins:
        return []
    if runtime == CONTAINERD:
        # containerd looks a login up by the name of the server, and reads this file only when it starts.
        servers = {"registry-1.docker.io" if name == DOCKER_HUB else name: login for name, login in logins.items()}
        configs = {
            name: {"auth": {"username": user, "password": password}} for name, (user, password) in servers.items()
        }
        text = _toml.to_toml(
            {"version": 3, "plugins": {"io.containerd.cri.v1.images": {"registry": {"configs": configs}}}}
        )
        return [{"path": CONTAINERD_LOGINS, "secret": text, "mode": "0600"}]
    auths = {
        name: {"auth": base64.b64encode(f"{user}:{password}".encode()).decode()}
        for name, (user, password) in logins.items()
    }
    return [{"path": CRIO_LOGINS, "secret": json.dumps({"auths": auths}), "mode": "0600", "restart": False}]


def _proxy_files(runtime: str, proxy: Mapping[str, Any]) -> list[dict[str, Any]]:
    """The drop-in that passes a proxy to the unit of the runtime. It is secret, because the URL may contain a password."""
    hosts = proxy.get("no_proxy") or []
    values = {
        "HTTP_PROXY": proxy.get("http"),
        "HTTPS_PROXY": proxy.get("https"),
        "NO_PROXY": hosts if isinstance(hosts, str) else ",".join(hosts),
    }
    # systemd replaces specifiers such as %n.
    lines = [f'Environment="{name}={value}"'.replace("%", "%%") for name, value in values.items() if value]
    text = "\n".join(["[Service]", *lines, ""])
    return (
        [{"path": f"/etc/systemd/system/{runtime}.service.d/40-proxy.conf", "secret": text, "mode": "0600"}]
        if lines
        else []
    )


# --- errors ------------------------------------------------------------------------------------------------------------


def problems(
    runtime: str,
    *,
    registries: Mapping[str, Any],
    proxy: Mapping[str, Any],
    classes: Mapping[str, Any],
    imports_archives: bool,
) -> Iterator[tuple[str, str]]:
    """Wrong settings, and those that a runtime does not support. Yields problems with their remedies. They contain no values, which may be secret.

    Args:
        runtime: the container runtime.
        registries: C(container_runtime_registries).
        proxy: C(container_runtime_proxy).
        classes: C(container_runtime_classes).
        imports_archives: whether the unit container-images of the collection has to import image archives.
    """
    for name, given in registries.items():
        if reason := _registry_problem(name, given):
            yield (
                f"container_runtime_registries: {show(name)} {reason}",
                "Write it like registry.example.com: {mirrors: [https://mirror.example.com], username: NAME, password: SECRET}",
            )
        elif runtime == DOCKER and (reason := _docker_problem(name, given)):
            yield (
                f"container_runtime_registries: {show(name)} {reason}",
                "Correct it, or choose another container_runtime_name",
            )
    for name in ("http", "https"):
        if proxy.get(name) and not _URL.fullmatch(proxy[name]):
            yield f"container_runtime_proxy: {show(name)} is no URL", "Write it like http://proxy.example.com:3128"
    for name, given in classes.items():
        if not _HANDLER.fullmatch(str(name)) or not given:
            yield (
                f"container_runtime_classes: {show(name)} is no lower-case name with settings",
                "Set at least path, the OCI runtime binary",
            )
    if runtime == DOCKER and classes:
        yield (
            "container_runtime_classes is set, but cri-dockerd refuses pods with a runtime class",
            "Set default-runtime and runtimes in container_runtime_config for all pods of the node, or choose another container_runtime_name",
        )
    if runtime == CRIO and imports_archives:
        yield (
            "artifacts_images is archives, but CRI-O cannot import image archives",
            "Set artifacts_images to registry, with a mirror in container_runtime_registries, or set container_runtime_images_unit_template to a unit of "
            "your own that imports them",
        )


def version_problems(runtime: str, versions: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Why a runtime does not work with the version of Kubernetes, and the remedy. C(versions) lacks the packages whose version is invalid."""
    if "kubernetes" not in versions:
        return
    kubernetes = _version.parse(versions["kubernetes"])
    minor = kubernetes.minor_version
    if runtime == DOCKER and (kubernetes.major, kubernetes.minor) >= NO_DOCKER_FROM:
        yield (
            f"container_runtime_name is docker, but with Kubernetes {minor} cri-dockerd breaks kubectl exec and kubectl attach",
            "Switch to containerd or crio before the upgrade. See docs/runtime.md#switch-the-runtime-of-a-running-node",
        )
    if (
        runtime == CRIO
        and "kubernetes" in _version.unsupported(versions)
        and not versions.get(CRIO, f"{minor}.").startswith(f"{minor}.")
    ):
        yield (
            f"container_runtime_name is crio, but CRI-O {versions[CRIO]} is not made for Kubernetes {minor}",
            f"Set crio in cluster_versions to a release of {minor}, or choose containerd",
        )


def _registry_problem(name: str, given: Mapping[str, Any]) -> str:
    if not _REGISTRY.fullmatch(str(name)):
        return "is no HOST or HOST:PORT, such as registry.example.com:5000"
    if bool(given.get("username")) != bool(given.get("password")):
        return "needs both username and password, or none of them"
    mirrors = given.get("mirrors") or []
    if not all(_URL.fullmatch(str(mirror)) for mirror in mirrors):
        return "needs a list of URLs as mirrors, such as [https://mirror.example.com]"
    if given.get("ca") and not str(given["ca"]).lstrip().startswith("-----BEGIN CERTIFICATE-----"):
        return "needs the text of a PEM certificate as ca, for example from lookup('file', ...)"
    return ""


def _docker_problem(name: str, given: Mapping[str, Any]) -> str:
    """Why Docker does not support the settings of a registry."""
    if given.get("username"):
        return "has a login, but Docker can only use the imagePullSecrets of pods"
    mirrors = given.get("mirrors") or []
    if mirrors and name != DOCKER_HUB:
        return f"has mirrors, but Docker supports them only for {DOCKER_HUB}"
    if any(urllib.parse.urlsplit(mirror).path.strip("/") for mirror in mirrors):
        return "has a mirror with a path, which Docker does not support"
    return ""
