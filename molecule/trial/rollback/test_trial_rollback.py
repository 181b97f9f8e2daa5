"""The trial is rolled back. Clients and pods do not notice."""

import base64

import pytest

from tests.cluster.playbook import assert_ok, kill_playbook_when
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.trial import BEFORE, IN_TRIAL, MASTERS, NEW, OLD
from tests.manual.reader import read_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")

LABELS = {"app": "trial"}
TEMPLATE = {"metadata": {"labels": LABELS}, "spec": {"containers": [{"name": "none", "image": "none"}]}}
# A collection, the field that is compared, and its content.
OBJECTS = [
    ("/api/v1/namespaces/default/secrets", "data", {"key": base64.b64encode(TEST_SECRET.encode()).decode()}),
    ("/api/v1/namespaces/default/services", "spec", {"ports": [{"port": 80}]}),
    (
        "/apis/apps/v1/namespaces/default/deployments",
        "spec",
        {"replicas": 0, "selector": {"matchLabels": LABELS}, "template": TEMPLATE},
    ),
]


@pytest.fixture(scope="module", autouse=True)
def outdated(cluster, tmp_path_factory):
    return cluster.copy_checkout(tmp_path_factory.mktemp("outdated"))


def create_objects(api):
    created = {}
    for collection, field, content in OBJECTS:
        response = api.request(collection, method="POST", body={"metadata": {"generateName": "trial-"}, field: content})
        assert response.status == 201, response.text
        created[f"{collection}/{response.data['metadata']['name']}", field] = response.data[field]
    return created


def test_killed_rollback_is_repeated_and_loses_nothing(cluster, reader, api, inventory, history):
    def list_servers():
        return {cluster.ask_version(name)["gitVersion"].removeprefix("v") for name in MASTERS}

    assert cluster.read_versions() == IN_TRIAL
    created = create_objects(api)
    with cluster.assert_only_control_plane_restarts(), history:
        command = read_playbook("trial-rollback")
        kill_playbook_when(*command, inventory=inventory, condition=lambda: list_servers() == {OLD, NEW})
        reader.follow("trial-rollback")
    assert cluster.read_versions() == BEFORE
    assert {(path, field): api.get(path)[field] for path, field in created} == created


def test_old_version_reads_all_objects(kubectl):
    resources = kubectl("api-resources", "--verbs=list", "--output=name").split()
    assert "statefulset.apps/notebook" in kubectl("get", ",".join(resources), "--all-namespaces", "--output=name")


def test_checkout_from_the_trial_does_not_begin_it_again(cluster, outdated):
    assert_ok(outdated.play("site"))
    assert cluster.read_versions() == BEFORE
