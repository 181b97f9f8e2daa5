"""A label admits a node agent, and a dry run finds it before a stricter level does."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.usefixtures("healthy_cluster")

NAMESPACE = "/api/v1/namespaces/monitoring"
# No node takes it, so it needs no image.
AGENT = {
    "metadata": {"name": "agent"},
    "spec": {"hostNetwork": True, "nodeSelector": {"absent": "absent"}, "containers": [{"name": "a", "image": "a"}]},
}


@pytest.fixture(scope="module", autouse=True)
def namespace(kubectl):
    kubectl("create", "namespace", "monitoring")
    kubectl("wait", "--for=create", "--namespace=monitoring", "serviceaccount/default")
    yield
    kubectl("delete", "namespace", "monitoring")


def test_label_admits_a_node_agent(reader, api):
    assert "violates PodSecurity" in api.request(f"{NAMESPACE}/pods", method="POST", body=AGENT).text
    reader.follow("allow-privileged")
    assert api.request(f"{NAMESPACE}/pods", method="POST", body=AGENT).status == 201


def test_dry_runs_name_the_agent_and_change_no_label(reader, api):
    before = api.get(NAMESPACE)["metadata"]["labels"]
    for run in (reader.follow("find-baseline-violations"), reader.follow("find-restricted-violations")):
        assert "agent: host namespaces" in run.output, run.last_lines
    assert api.get(NAMESPACE)["metadata"]["labels"] == before
