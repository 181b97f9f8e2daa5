"""What the playbook site gives a cluster of some versions. It runs on simulated hosts, with the options that add flags, files or objects."""

from __future__ import annotations

import dataclasses
import json
import re
import shlex
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml
from cryptography.hazmat.primitives import serialization

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _container_runtime
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from tests import certificates
from tests.bench.played.cluster import ROOT, Cluster
from tests.bench.played.machine import KEY

OPTIONS = {
    "addons_headlamp": True,
    "addons_metrics_server": True,
    "artifacts_mirror": "https://mirror.example.com",
    "cluster_cloud_provider": "external",
    "cluster_etcd_preference": "none",
    "cluster_events_store": "separate",
    "cluster_network_policy": "enforce",
    "cluster_pools": {"web": {"network": "10.0.1.0/24", "maximum": 5}},
    "cluster_size": 2000,
    "node_metrics": True,
    # The group of administrators has no rights before the objects are applied.
    "pki_admin_groups": ["system:masters"],
    # This machine may have cgroup v1.
    "workers_kubelet_config": {"failCgroupV1": False},
}
API_VERSION = re.compile(r"""(?:/apis/|apiVersion["']?: ["']?)([a-z0-9.-]+/v[0-9a-z]+)""")
# Groups of configuration files, and of APIs that add-ons serve.
NOT_SERVED = re.compile(
    r"(.+\.config\.k8s\.io|.+\.admission\.k8s\.io|audit\.k8s\.io|metrics\.k8s\.io|.+\.coreos\.com"
    r"|gateway\.networking\.k8s\.io|metallb\.io|velero\.io)/.*"
)


@dataclasses.dataclass(frozen=True)
class Host:
    """The text of each file of a host, by its path."""

    address: str
    files: Mapping[str, str]

    def arguments(self, unit: str) -> list[str]:
        """The arguments of the program of a unit."""
        text = self.files[f"/etc/systemd/system/{unit}.service"].replace("\\\n", " ")
        (command,) = re.findall(r"(?m)^ExecStart=(.*)$", text)
        return shlex.split(command.replace("%%", "%").replace("$$", "$"))[1:]


@dataclasses.dataclass(frozen=True)
class Rendering:
    """All that a cluster gets.

    Attributes:
        workers: a worker for each container runtime that the version allows.
        objects: the objects that the run applies.
        api_versions: each GROUP/VERSION that the sources name, also for other playbooks.
        kubeconfig: that of the administrator.
    """

    master: Host
    workers: Mapping[str, Host]
    objects: list[dict[str, Any]]
    api_versions: list[str]
    kubeconfig: Path


def render(folder: Path, *, kubernetes: str, etcd: str) -> Rendering:
    """Run site in a new folder."""
    versions = _version.resolve_package_versions(_version.parse(kubernetes), {"etcd": etcd})
    cluster = Cluster(folder, masters=1)
    accepted = [f"{package}={minor}" for package, minor in _version.find_unsupported(versions).items()]
    cluster.variables |= {
        **OPTIONS,
        "cluster_version": kubernetes,
        "cluster_versions": {"etcd": etcd},
        "cluster_accept_unsupported": accepted,
    }
    for package, entry in _component_table.build_artifact_table().items():
        (programs := folder / "programs" / package / versions[package] / "amd64").mkdir(parents=True, exist_ok=True)
        for name in entry["files"]:
            (programs / name).write_text(name, encoding="utf-8")
    runtimes = [
        name for name in _component_table.RUNTIMES if not any(_container_runtime.find_version_problems(name, versions))
    ]
    for name in runtimes:
        cluster.add("workers", name)
        cluster.groups["workers"][name] |= {"container_runtime_name": name, "artifacts_images": "registry"}
    calls = cluster.playbook("site").ok().calls
    return Rendering(
        master=_with_expelled_host(_host(cluster, "m1")),
        workers={name: _host(cluster, name) for name in runtimes},
        objects=[
            one for _name, module, given in calls if module == "manifests" for one in json.loads(given["documents"])
        ],
        api_versions=_api_versions(),
        kubeconfig=cluster.inventory / "admin.kubeconfig",
    )


def _host(cluster: Cluster, name: str) -> Host:
    state = cluster.host(name).state
    key = certificates.key_pem(KEY, serialization.PrivateFormat.PKCS8).decode()
    return Host(state["address"], {**state["contents"], **{one["key"]: key for one in state["certificates"].values()}})


def _with_expelled_host(master: Host) -> Host:
    """The authorization configuration has a webhook only after an expulsion."""
    (unreachable,) = (path for path in master.files if path.endswith("/unreachable.kubeconfig"))
    text = yaml.safe_dump(_authorization.build_authorization_config(["gone"], unreachable=unreachable))
    return dataclasses.replace(master, files={**master.files, _authorization.PATH: text})


def _api_versions() -> list[str]:
    sources = (
        path
        for folder in ("plugins", "roles")
        for path in (ROOT / folder).rglob("*")
        if path.suffix in (".j2", ".py", ".yml")
    )
    # Modules name further ones in their examples.
    texts = (
        re.sub(r'(?s)\n(DOCUMENTATION|EXAMPLES|RETURN) = r""".*?"""', "", path.read_text(encoding="utf-8"))
        for path in sources
    )
    return sorted({found for text in texts for found in API_VERSION.findall(text) if not NOT_SERVED.fullmatch(found)})
