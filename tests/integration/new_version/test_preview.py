"""What the preview of an upgrade finds, against the binaries of Kubernetes and Helm."""

from __future__ import annotations

import json
import os
import subprocess

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _kube_version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream import _apis, _schema
from lab import helm, paths
from tests.cluster.secrets import TEST_SECRET
from tests.integration.api import harness
from tests.integration.module_process import run_module
from tests.new_version import apis

pytestmark = pytest.mark.long

NEW = _version.parse(harness.VERSIONS["kubernetes"])
OLD = f"1.{NEW.minor - 1}"
# Choose a kind that the newest version has removed.
REMOVED = {
    "api_version": "storage.k8s.io/v1beta1",
    "kind": "VolumeAttributesClass",
    "plural": "volumeattributesclasses",
}
TEMPLATE = f"""\
apiVersion: "{REMOVED["api_version"]}" # quoted
kind: {REMOVED["kind"]}
metadata:
  name: {{{{ .Release.Name }}}}
driverName: example.com
parameters: {{word: {TEST_SECRET}}}
"""
# Of published charts, such as those of Prometheus, Grafana and Rancher.
PUBLISHED = [">=1.25.0-0", ">= 1.19.0-0", ">=1.12.0-r0", "^1.8.0-0", "^1.18.x-x", "< 1.37.0-0", "< 1.38.0-0"]
COMBINED = [
    "",
    "*",
    "1.30 - 1.36",
    "1.30.x - 1.37.x",
    ">=1.30, <1.37",
    ">= 1.30 < 1.36 || >= v1.37.1",
    "~>1.36",
    "=<1.36",
]
SINGLE = [
    operator + bound
    for operator in ("", "!=", "<", "<=", ">", ">=", "~", "^")
    for bound in ("1", "1.36.x", "1.37", "1.37-0", "1.37.0-0", "1.37.3")
]


def run_helm(chart, *arguments, kube_version, kubeconfig=os.devnull, driver="secret"):
    metadata = {"apiVersion": "v2", "name": "shop", "version": "1.0.0", "kubeVersion": kube_version}
    (chart / "Chart.yaml").write_text(yaml.safe_dump(metadata))
    command = [helm.install(paths.cache()), *arguments, chart, f"--kubeconfig={kubeconfig}"]
    environment = {"HOME": str(chart.with_suffix(".home")), "HELM_DRIVER": driver}
    return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=120, check=False)


@pytest.mark.parametrize("constraint", PUBLISHED + COMBINED + SINGLE)
def test_kube_version_excludes_what_helm_refuses(constraint, tmp_path):
    for version in ("1.37.0", "1.37.3"):
        done = run_helm(tmp_path, "template", f"--kube-version={version}", kube_version=constraint)
        assert done.returncode == 0 or "requires kubeVersion" in done.stderr, done.stderr
        assert _kube_version.excludes(constraint, _version.parse(version)) == bool(done.returncode), version


def test_table_has_what_the_binary_can_serve(tmp_path):
    flags = ["--runtime-config=api/all=true", "--feature-gates=AllAlpha=true,AllBeta=true"]
    with harness.start_cluster(tmp_path, api_flags=flags) as cluster:
        accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
        discovery = json.loads(cluster.api.request("/apis", headers={"Accept": accept}).text)
    assert apis.list_kinds(discovery) == _apis.load(str(NEW)).kinds


def test_binary_refuses_each_gate_that_the_schema_has_dropped_or_locked(tmp_path):
    old = _schema.load("kubernetes", f"{OLD}.0").gates
    new = _schema.load("kubernetes", str(NEW)).gates
    gates = {name: not new.get(name) for name in old if name not in new or new[name] not in (None, old[name])}
    assert gates
    for name, value in gates.items():
        command = [harness.program("kubernetes", "kube-apiserver"), f"--feature-gates={name}={value}"]
        done = subprocess.run(
            [*command, f"--cert-dir={tmp_path}"], capture_output=True, text=True, timeout=60, check=False
        )
        assert f"unrecognized feature gate: {name}" in done.stderr or f"cannot set feature gate {name}" in done.stderr


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """It behaves as the previous version, serves a beta API, and has the audit policy of the collection."""
    folder = tmp_path_factory.mktemp("preview")
    variables = yaml.safe_load((harness.ROOT / "roles/masters/vars/main/policies.yml").read_text())
    policy = {**variables["__masters_audit_policy"], "rules": variables["__masters_audit_rules"]}
    (folder / "policy.yaml").write_text(yaml.safe_dump(policy))
    flags = [f"--emulated-version={OLD}", f"--runtime-config={REMOVED['api_version']}=true"]
    flags += [f"--audit-policy-file={folder}/policy.yaml", f"--audit-log-path={folder}/audit.log"]
    with harness.start_cluster(folder, api_flags=flags) as running:
        yield running


def read(cluster, **arguments):
    return cluster.run_module("upgrade_info", check_mode=True, servers={"m1": cluster.server}, **arguments)


def test_apis_are_read_only_for_a_newer_minor_version(cluster):
    assert read(cluster, version=str(NEW))["unstable_apis"] == [REMOVED]
    assert not _apis.load(str(NEW)).has(REMOVED["api_version"], REMOVED["kind"])
    assert read(cluster, version=f"{OLD}.99")["unstable_apis"] == []


def test_releases_of_others_and_their_clients(cluster, tmp_path):
    (tmp_path / "templates").mkdir()
    (tmp_path / "templates/class.yaml").write_text(TEMPLATE)
    for driver, constraint in (("secret", ">=1.1"), ("secret", ">=1.2"), ("configmap", "")):
        done = run_helm(
            tmp_path,
            "upgrade",
            "--install",
            driver,
            kube_version=constraint,
            kubeconfig=cluster.kubeconfig,
            driver=driver,
        )
        assert done.returncode == 0, done.stderr
    metadata = {"name": "damaged", "labels": {"owner": "helm", "status": "deployed"}}
    cluster.create({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": {"release": TEST_SECRET}})

    result = read(cluster, version=str(NEW))
    types = [[REMOVED["api_version"], REMOVED["kind"]]]
    assert result["releases"] == [
        {"name": "default/secret", "kube_version": ">=1.2", "types": types},
        {"name": "default/configmap", "kube_version": "", "types": types},
    ]
    assert ["default/damaged" in line for line in result["unread"]] == [True]
    assert TEST_SECRET not in str(result)

    cluster.kubectl("get", REMOVED["plural"])
    log = run_module("audit_log_info", check=True, arguments={"path": f"{cluster.folder}/audit.log", "apis": [REMOVED]})
    assert {(one["user"], one["agent"].partition("/")[0].lower()) for one in log["clients"]} == {("admin", "helm")}
    assert log["since"] <= log["clients"][0]["last"]
    assert log["unread"] == []


def test_pods_of_all_drains_at_once(cluster):
    for node, policy in {"w1": "Always", "w2": "Never", "forced": "Always", "undrained": "Always"}.items():
        spec = {"nodeName": node, "restartPolicy": policy, "containers": [{"name": "web", "image": "example.com/web"}]}
        cluster.create({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": node}, "spec": spec})
    pods = read(cluster, drains={"w1": {}, "w2": {}, "forced": {"force": True}})["refused_pods"]
    assert {pod["pod"]: pod["may_finish"] for pod in pods} == {"default/w1": False, "default/w2": True}
