from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _cloud_names
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory

LONG = "ip-172-131-100-100.ap-southeast-1.compute.internal"


@pytest.mark.parametrize(
    ("host", "variables", "is_lost"),
    [
        pytest.param(LONG, {}, True, id="50 characters"),
        pytest.param("ip-172-31-100-100.ap-southeast-1.compute.internal", {}, False, id="49 characters"),
        pytest.param(
            "i-0123456789abcdef0.ap-southeast-1.compute.internal", {}, False, id="shortened to the instance ID"
        ),
        pytest.param(LONG, {"cluster_cloud_provider": "none"}, False, id="no cloud controller manager"),
        pytest.param(
            LONG,
            {"workers_kubelet_config": {"providerID": "aws:///ap-southeast-1a/i-0123456789abcdef0"}},
            False,
            id="provider ID",
        ),
    ],
)
@pytest.mark.parametrize("is_new", [True, False])
def test_shortened_name_stops_only_a_new_cluster(host, variables, is_lost, is_new):
    inventory = Inventory(
        {"masters": [host]}, {host: variables}, {}, {"cluster_cloud_provider": "external"}, is_new=is_new
    )
    found = (
        [one.hosts for one in _cloud_names.find_problems(inventory)],
        [host in one for one in _cloud_names.find_warnings(inventory)],
    )
    assert found == ([(host,)] * (is_lost and is_new), [True] * (is_lost and not is_new))
