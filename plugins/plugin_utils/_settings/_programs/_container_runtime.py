# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: translates registries, proxies and runtime classes for each container runtime.

It also finds errors in these settings.
"""

from __future__ import annotations

import base64
import json
import re
import urllib.parse
from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils import _merge, _version
from ....module_utils._components import _containerd_imports
from ....module_utils._problem import show
from ..._common._formats import _toml

CONTAINERD = "containerd"
CRIO = "crio"
DOCKER = "docker"

# cri-dockerd gives kubelet URLs without a scheme, which break kubectl exec:
# https://github.com/Mirantis/cri-dockerd/issues/569.
# The role workers avoids that with the feature gate ExtendWebSocketsToKubelet.
# From this version on, kubelet does not start with it turned off.
NO_DOCKER_FROM = (1, 38)

DOCKER_HUB = "docker.io"
CA_DIRECTORIES = {CONTAINERD: "/etc/containerd/certs.d", CRIO: "/etc/containers/certs.d", DOCKER: "/etc/docker/certs.d"}
"""Each runtime reads the CA of a registry from a directory with the name of the registry."""

CONTAINERD_LOGINS = "/etc/containerd/logins.toml"
CRIO_LOGINS = "/etc/crio/logins.json"
CRIO_REGISTRIES = "/etc/containers/registries.conf.d/50-quorate.conf"

_REGISTRY = re.compile(r"[A-Za-z0-9][A-Za-z0-9.-]*(:\d+)?")
_URL = re.compile(r"https?://[A-Za-z0-9][^\s\"'\\]*")
_HANDLER = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")


# --- settings --------------------------------------------------------------------------------------------------------


def translate_settings(
    runtime: str, *, registries: Mapping[str, Any], proxy: Mapping[str, Any], classes: Mapping[str, Any]
) -> dict[str, Any]:
    """Translate the settings that all runtimes have into the format of one.

    Return C(config) for its configuration file, and C(files) as the module components takes them.
    """
    registries = {name: _normalize_mirrors(settings) for name, settings in registries.items()}
    config = _build_config(runtime, registries=registries, classes=classes)
    files = _build_registry_files(runtime, registries)
    files += _build_login_files(runtime, _collect_logins(registries))
    files += _build_proxy_files(runtime, proxy)
    return {"config": config, "files": files}


def _normalize_mirrors(registry: Mapping[str, Any]) -> Mapping[str, Any]:
    """Take /v2 out of the URLs of mirrors. Guides for containerd write it, and each runtime adds it here."""
    mirrors = [re.sub(r"^(https?://[^/]+)/v2(?=/|$)", r"\1", str(url)) for url in registry.get("mirrors") or ()]
    return {**registry, "mirrors": mirrors}


def _build_config(runtime: str, *, registries: Mapping[str, Any], classes: Mapping[str, Any]) -> dict[str, Any]:
    if runtime == DOCKER:
        return {"registry-mirrors": registries.get(DOCKER_HUB, {}).get("mirrors") or []}
    handlers = {name: _build_handler(runtime, settings) for name, settings in classes.items()}
    logins = _collect_logins(registries)
    if runtime == CONTAINERD:
        imports = [CONTAINERD_LOGINS] if logins else []
        config: dict[str, Any] = {"imports": [*imports, _containerd_imports.DROP_INS, _containerd_imports.BINARIES]}
        if handlers:
            config["plugins"] = {"io.containerd.cri.v1.runtime": {"containerd": {"runtimes": handlers}}}
        return config
    image = {"global_auth_file": CRIO_LOGINS} if logins else {}
    return {"crio": {"image": image, "runtime": {"runtimes": handlers}}}


def _build_handler(runtime: str, settings: Mapping[str, Any]) -> dict[str, Any]:
    """Translate the settings of a runtime class. All but C(path) are already in the format of the runtime."""
    path = settings.get("path")
    native_settings = {name: value for name, value in settings.items() if name != "path"}
    defaults: Mapping[str, Any] = {
        CONTAINERD: {"runtime_type": "io.containerd.runc.v2", "options": {"BinaryName": path, "SystemdCgroup": True}},
        CRIO: {"runtime_path": path},
    }
    return _merge.merge(defaults[runtime] if path else {}, native_settings)


def _build_registry_files(runtime: str, registries: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Build the files with CAs and mirrors. The runtimes read them again when they change, so nothing is restarted."""
    contents = {}
    for name, settings in registries.items():
        if settings.get("ca"):
            contents[_get_ca_path(runtime, name)] = settings["ca"]
    if runtime == CONTAINERD:
        for name, settings in registries.items():
            if settings.get("mirrors") or settings.get("ca"):
                hosts = _build_containerd_hosts(name, registries)
                contents[f"{CA_DIRECTORIES[runtime]}/{name}/hosts.toml"] = _toml.to_toml(hosts)
    elif runtime == CRIO:
        contents[CRIO_REGISTRIES] = _toml.to_toml(_build_crio_registries(registries))
    return [{"path": path, "content": text, "mode": "0600", "restart": False} for path, text in contents.items()]


def _get_ca_path(runtime: str, registry: str) -> str:
    return f"{CA_DIRECTORIES[runtime]}/{registry}/ca.crt"


def _build_containerd_hosts(name: str, registries: Mapping[str, Any]) -> dict[str, Any]:
    """Build C(hosts.toml) of a registry. A mirror that is also listed as a registry has a CA of its own."""
    content: dict[str, Any] = {}
    if registries[name].get("ca"):
        content["ca"] = _get_ca_path(CONTAINERD, name)
    for mirror in registries[name].get("mirrors") or ():
        url = urllib.parse.urlsplit(mirror)
        endpoint = f"{url.scheme}://{url.netloc}"
        host: dict[str, Any] = {"capabilities": ["pull", "resolve"]}
        path = url.path.strip("/")
        if path:
            # With a path, such as that of a project in Harbor, images are at /v2/PATH/IMAGE.
            endpoint += f"/v2/{path}"
            host["override_path"] = True
        if registries.get(url.netloc, {}).get("ca"):
            host["ca"] = _get_ca_path(CONTAINERD, url.netloc)
        content.setdefault("host", {})[endpoint] = host
    return content


def _build_crio_registries(registries: Mapping[str, Any]) -> dict[str, Any]:
    entries = []
    for name, settings in registries.items():
        if settings.get("mirrors"):
            mirrors = [_build_crio_mirror(url) for url in settings["mirrors"]]
            entries.append({"location": name, "mirror": mirrors})
    return {"unqualified-search-registries": [DOCKER_HUB], "registry": entries}


def _build_crio_mirror(url: str) -> dict[str, Any]:
    scheme, _separator, location = url.partition("://")
    mirror: dict[str, Any] = {"location": location.rstrip("/")}
    if scheme == "http":
        mirror["insecure"] = True
    return mirror


def _collect_logins(registries: Mapping[str, Any]) -> dict[str, tuple[str, str]]:
    logins = {}
    for name, settings in registries.items():
        if settings.get("username"):
            logins[name] = (settings["username"], settings["password"])
    return logins


def _build_login_files(runtime: str, logins: Mapping[str, tuple[str, str]]) -> list[dict[str, Any]]:
    if not logins:
        return []
    if runtime == CONTAINERD:
        # containerd looks a login up by the name of the server, and reads this file only when it starts.
        configs = {}
        for name, (user, password) in logins.items():
            server = "registry-1.docker.io" if name == DOCKER_HUB else name
            configs[server] = {"auth": {"username": user, "password": password}}
        content = {"version": 3, "plugins": {"io.containerd.cri.v1.images": {"registry": {"configs": configs}}}}
        return [{"path": CONTAINERD_LOGINS, "secret": _toml.to_toml(content), "mode": "0600"}]
    auths = {}
    for name, (user, password) in logins.items():
        auths[name] = {"auth": base64.b64encode(f"{user}:{password}".encode()).decode()}
    return [{"path": CRIO_LOGINS, "secret": json.dumps({"auths": auths}), "mode": "0600", "restart": False}]


def build_proxy_environment(proxy: Mapping[str, Any]) -> dict[str, str]:
    """Return the environment variables for C(container_runtime_proxy)."""
    no_proxy = proxy.get("no_proxy") or []
    values = {
        "HTTP_PROXY": proxy.get("http"),
        "HTTPS_PROXY": proxy.get("https"),
        "NO_PROXY": no_proxy if isinstance(no_proxy, str) else ",".join(no_proxy),
    }
    return {name: str(value) for name, value in values.items() if value}


def _build_proxy_files(runtime: str, proxy: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Build the drop-in that passes a proxy to the runtime. It is secret, because the URL may contain a password."""
    lines = [f'Environment="{name}={value}"\n' for name, value in build_proxy_environment(proxy).items()]
    if not lines:
        return []
    # systemd replaces specifiers such as %n.
    text = "[Service]\n" + "".join(lines).replace("%", "%%")
    return [{"path": f"/etc/systemd/system/{runtime}.service.d/40-proxy.conf", "secret": text, "mode": "0600"}]


# --- errors ----------------------------------------------------------------------------------------------------------


def find_problems(
    runtime: str,
    *,
    registries: Mapping[str, Any],
    proxy: Mapping[str, Any],
    classes: Mapping[str, Any],
    imports_archives: bool,
) -> Iterator[tuple[str, str]]:
    """Yield each wrong or unsupported setting with its remedy. The texts contain no values, which may be secret.

    Args:
        runtime: the container runtime.
        registries: C(container_runtime_registries).
        proxy: C(container_runtime_proxy).
        classes: C(container_runtime_classes).
        imports_archives: whether the unit container-images of the collection has to import image archives.
    """
    for name, settings in registries.items():
        if reason := _check_registry(name, settings):
            yield (
                f"container_runtime_registries: {show(name)} {reason}",
                "Write it like registry.example.com: "
                "{mirrors: [https://mirror.example.com], username: NAME, password: SECRET}",
            )
        elif runtime == DOCKER and (reason := _check_docker_support(name, settings)):
            yield (
                f"container_runtime_registries: {show(name)} {reason}",
                "Correct it, or choose another container_runtime_name",
            )
    for name in ("http", "https"):
        if proxy.get(name) and not _URL.fullmatch(proxy[name]):
            yield f"container_runtime_proxy: {show(name)} is not a URL", "Write it like http://proxy.example.com:3128"
    for name, settings in classes.items():
        if not _HANDLER.fullmatch(str(name)) or not settings:
            yield (
                f"container_runtime_classes: {show(name)} is not a lower-case name with settings",
                "Set at least path, the OCI runtime binary",
            )
    if runtime == DOCKER and classes:
        yield (
            "container_runtime_classes is set, but cri-dockerd refuses pods with a runtime class",
            "Set default-runtime and runtimes in container_runtime_config for all pods of the node, "
            "or choose another container_runtime_name",
        )
    if runtime == CRIO and imports_archives:
        yield (
            "artifacts_images is archives, but CRI-O cannot import image archives",
            "Set artifacts_images to registry, with a mirror in container_runtime_registries, "
            "or set container_runtime_images_unit_template to a unit of your own that imports them",
        )


def find_version_problems(runtime: str, versions: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield why a runtime does not work with the version of Kubernetes, and the remedy.

    C(versions) lacks the packages whose version is invalid.
    """
    if "kubernetes" not in versions:
        return
    kubernetes = _version.parse(versions["kubernetes"])
    minor = kubernetes.minor_version
    if runtime == DOCKER and (kubernetes.major, kubernetes.minor) >= NO_DOCKER_FROM:
        yield (
            f"container_runtime_name is docker, "
            f"but with Kubernetes {minor} cri-dockerd breaks kubectl exec and kubectl attach",
            "Switch to containerd or crio before the upgrade. See docs/runtime.md#switch-the-runtime-of-a-running-node",
        )
    if (
        runtime == CRIO
        and "kubernetes" in _version.find_unsupported(versions)
        and not versions.get(CRIO, f"{minor}.").startswith(f"{minor}.")
    ):
        yield (
            f"container_runtime_name is crio, but CRI-O {versions[CRIO]} is not made for Kubernetes {minor}",
            f"Set crio in cluster_versions to a release of {minor}, or choose containerd",
        )


def _check_registry(name: str, settings: Mapping[str, Any]) -> str:
    if not _REGISTRY.fullmatch(str(name)):
        return "is not HOST or HOST:PORT, such as registry.example.com:5000"
    if bool(settings.get("username")) != bool(settings.get("password")):
        return "needs both username and password, or none of them"
    mirrors = settings.get("mirrors") or []
    if not all(_URL.fullmatch(str(mirror)) for mirror in mirrors):
        return "needs a list of URLs as mirrors, such as [https://mirror.example.com]"
    if settings.get("ca") and not str(settings["ca"]).lstrip().startswith("-----BEGIN CERTIFICATE-----"):
        return "needs the text of a PEM certificate as ca, for example from lookup('file', ...)"
    return ""


def _check_docker_support(name: str, settings: Mapping[str, Any]) -> str:
    """Return why Docker does not support the settings of a registry, or an empty string."""
    if settings.get("username"):
        return "has a login, but Docker can only use the imagePullSecrets of pods"
    mirrors = _normalize_mirrors(settings)["mirrors"]
    if mirrors and name != DOCKER_HUB:
        return f"has mirrors, but Docker supports them only for {DOCKER_HUB}"
    if any(urllib.parse.urlsplit(mirror).path.strip("/") for mirror in mirrors):
        return "has a mirror with a path, which Docker does not support"
    return ""
