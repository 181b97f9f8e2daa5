"""Which host gets which drop-in. test_ubuntu.py of the integration tests shows their effects."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _observe
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _distribution_files

SOFTWARE = ("needrestart", "apparmor", "nftables", "networkd")


@pytest.mark.parametrize(
    ("kinds", "expected"),
    [
        (["etcd"], "needrestart"),
        (["node"], "needrestart apparmor nftables"),
        (["node", "own_network", "own_proxy"], "needrestart apparmor networkd"),
    ],
)
def test_files_of_a_host(kinds, expected):
    files = _distribution_files.list_files(kinds)
    assert [name for file in files for name in SOFTWARE if name in file["path"]] == expected.split()
    assert not any(file["restart"] for file in files)


def test_nftables_restarts_only_components_that_the_host_runs():
    files = _distribution_files.list_files(["node", "own_proxy", "network_policy"])
    [drop_in] = [file["content"] for file in files if "nftables" in file["path"]]
    units = {word for word in drop_in.split() if word.endswith(".service")}
    assert units == {"flanneld.service", "kube-network-policies.service"}


def test_needrestart_reads_the_records_of_components():
    [file] = _distribution_files.list_files(["etcd"])
    assert f"glob '{_observe.RECORDS}/*.json'" in file["content"]
