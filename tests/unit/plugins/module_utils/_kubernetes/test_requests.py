"""What pods request."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _requests


@pytest.mark.parametrize(
    ("text", "thousandths"),
    [
        ("0", 0),
        ("2", 2000),
        ("100m", 100),
        ("1.5", 1500),
        ("1u", 1),
        ("1k", 10**6),
        ("1Ki", 1024 * 1000),
        ("3Gi", 3 * 2**30 * 1000),
        ("1E", 10**21),
        ("12e6", 12 * 10**9),
    ],
)
def test_quantity(text, thousandths):
    assert _requests.parse_quantity(text) == thousandths


def container(cpu, **fields):
    return {"resources": {"requests": {"cpu": cpu}}, **fields}


@pytest.mark.parametrize(
    ("spec", "cpu"),
    [
        pytest.param({}, 300, id="containers"),
        pytest.param({"initContainers": [container("250m"), container("200m")]}, 300, id="small init containers"),
        pytest.param({"initContainers": [container("1")]}, 1000, id="large init container"),
        pytest.param({"initContainers": [container("50m", restartPolicy="Always")]}, 350, id="sidecar"),
        pytest.param(container("2"), 2000, id="requests of the pod"),
        pytest.param({"overhead": {"cpu": "10m"}}, 310, id="overhead"),
    ],
)
def test_requests_of_a_pod(spec, cpu):
    pod = {"spec": {"containers": [container("100m"), container("200m"), {}], **spec}}
    assert _requests.read_requests(pod) == {"cpu": cpu, "pods": 1000}
