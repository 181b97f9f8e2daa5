"""OpenTofu and the charts read the examples for clouds. They need no cloud, and OpenTofu downloads no provider."""

from __future__ import annotations

import re
import shutil
import subprocess

import pytest

from lab import tools
from tests.cluster.upstream_charts import render_chart
from tests.manual.pages import DOCS

pytestmark = pytest.mark.long

EXAMPLES = DOCS / "examples"
AUTOSCALER = {"chart": "cluster-autoscaler", "repository": "https://kubernetes.github.io/autoscaler"}
CSI_DRIVER = {"chart": "hcloud-csi", "repository": "https://charts.hetzner.cloud"}


@pytest.mark.parametrize(("name", "provider"), [("aws.tf", "hashicorp/aws"), ("hetzner.tf", "hetznercloud/hcloud")])
def test_terraform_names_the_right_provider(name, provider, tmp_path):
    shutil.copy(EXAMPLES / name, tmp_path)
    tofu = [tools.find("tofu", package="opentofu"), f"-chdir={tmp_path}"]
    subprocess.run([*tofu, "fmt", "-check", "-diff"], check=True)
    listed = subprocess.run([*tofu, "providers"], stdout=subprocess.PIPE, text=True, check=True).stdout
    assert re.findall(r"provider\[[^/]+/(\S+)\]", listed) == [provider]


def find_pod(objects, kind):
    [workload] = [one for one in objects if one["kind"] == kind]
    return workload["spec"]["template"]["spec"]


@pytest.mark.parametrize("cloud", ["aws", "hetzner"])
def test_values_give_an_autoscaler_on_the_masters(cloud):
    entry = {**AUTOSCALER, "values_files": [f"{cloud}-autoscaler.yml"]}
    pod = find_pod(render_chart("autoscaler", entry, inventory=EXAMPLES), "Deployment")
    assert f"--cloud-provider={cloud}" in pod["containers"][0]["command"]
    assert list(pod["nodeSelector"]) == [toleration["key"] for toleration in pod["tolerations"]]


def test_node_plugin_of_hetzner_can_reach_the_metadata_service():
    entry = {**CSI_DRIVER, "values": {"node": {"hostNetwork": True}}}
    assert find_pod(render_chart("csi", entry, inventory=EXAMPLES), "DaemonSet")["hostNetwork"] is True
