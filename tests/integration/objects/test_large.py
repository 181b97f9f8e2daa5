"""A namespace that needs several batches."""

from __future__ import annotations

import base64
import os

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._objects._model import BATCH_BYTES

from .test_namespace import build

pytestmark = pytest.mark.long

OBJECT_BYTES = 900_000
COUNT = 2 * BATCH_BYTES // OBJECT_BYTES + 2


def encode(content):
    return base64.b64encode(content).decode()


def build_objects():
    metadata = {"namespace": "large"}
    for number in range(COUNT):
        data = {"text": os.urandom(OBJECT_BYTES // 2).hex()}
        yield build("v1", "ConfigMap", f"text-{number}", metadata=metadata, data=data)
    texts = {"empty": "", "lines": "a\r\n  b \n\n", "other": "\u00e4 \U0001f600 \u2028 \x00"}
    binary = {"bytes": encode(bytes(range(256)))}
    yield build("v1", "ConfigMap", "mixed", metadata=metadata, data=texts, binaryData=binary, immutable=True)
    yield build("v1", "ConfigMap", "nothing", metadata=metadata)
    yield build("v1", "Secret", "binary", metadata=metadata, type="example.com/own", data={**binary, "empty": ""})


def read_objects(cluster):
    """Return all but what a new object gets anew."""
    objects = {}
    for item in cluster.get("configmaps,secrets", "--namespace=large", "--show-managed-fields")["items"]:
        managers = [(entry["manager"], entry["fieldsV1"]) for entry in item["metadata"].get("managedFields", [])]
        objects[item["metadata"]["name"]] = item | {"metadata": managers}
    objects.pop("kube-root-ca.crt", None)
    return objects


def test_objects_return_with_their_data_and_their_managers(cluster, control):
    cluster.create(build("v1", "Namespace", "large"))
    for manifest in build_objects():
        assert (
            cluster.api.request(
                f"/api/v1/namespaces/large/{manifest['kind'].lower()}s?fieldManager=team", method="POST", body=manifest
            ).status
            == 201
        )
    before = read_objects(cluster)
    control.back_up()

    # The objects that exist fill several answers, and the missing ones several batches.
    kept = control.run(namespace="large")
    assert (kept.code, kept.result["plan"], kept.result["notes"]) == (0, [], []), kept.message
    cluster.kubectl("delete", "--namespace=large", "configmaps,secrets", "--all")
    run = control.restore(namespace="large")
    assert len(run.result["plan"]) == len(before)
    assert read_objects(cluster) == before
