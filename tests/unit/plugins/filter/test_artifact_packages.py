"""The packages that the role artifacts gives its module."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.filter.artifact_packages import artifact_packages


def test_binary_is_left_out_only_for_one_call():
    extra = {"kubernetes": {"files": {"kubectl": {"link": False}}}}
    reduced = artifact_packages(extra, without=["kubectl"])
    complete = artifact_packages(extra)
    del complete["kubernetes"]["files"]["kubectl"]
    assert reduced == complete
