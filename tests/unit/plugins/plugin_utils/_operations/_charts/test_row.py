"""The checks of a row with a chart."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._charts import _row

REPOSITORY = {"chart": "shop", "repository": "https://charts.example.com/stable", "version": "1.2.3"}
OCI = {"chart": "oci://registry.example.com:5000/charts/shop", "version": "v1.2.3-rc.1+a"}
LOCAL = {"chart": "shop.tgz"}


@pytest.mark.parametrize(
    ("row", "expected"),
    [
        (REPOSITORY, ""),
        ({**OCI, "username": "a", "password": "hunter2", "plain_http": True}, ""),
        ({**LOCAL, "values": {}, "values_files": ["shop.tgz"], "wait": False}, ""),
        ({}, "chart is missing"),
        ({"chart": "stable/shop"}, "neither a file nor a directory"),
        ({"chart": "https://a:hunter2@example.com/shop.tgz"}, "chart is a URL"),
        ({**REPOSITORY, "chart": "stable/shop"}, "not a valid chart name"),
        ({**REPOSITORY, "repository": "https://a:hunter2@example.com"}, "repository is not https://"),
        ({**REPOSITORY, "repository": "oci://example.com"}, "cannot be used with a chart in an OCI registry"),
        ({**REPOSITORY, "version": ""}, "version is missing"),
        ({**REPOSITORY, "version": "^1.2.3"}, "not an exact version"),
        ({**REPOSITORY, "version": 1.2}, "text is needed"),
        ({**REPOSITORY, "plain_http": True}, "plain_http is only"),
        ({**OCI, "chart": "oci://example.com/shop:1.2.3"}, "chart is not oci://"),
        ({**OCI, "password": "hunter2"}, "username is missing"),
        ({**LOCAL, "password": "hunter2"}, "no effect"),
        ({**LOCAL, "values": "word=hunter2"}, "but a mapping"),
        ({**LOCAL, "values": "word: hunter2"}, ""),
        ({**LOCAL, "values": None}, ""),
        ({**LOCAL, "values_files": ["word: hunter2\n"]}, "other than a path"),
        ({**LOCAL, "values_files": ["absent.yml"]}, "not a file"),
        ({**LOCAL, "release": "a" * 54}, "Helm does not accept"),
        ({**LOCAL, "namespace": "my_shop"}, "Kubernetes does not accept"),
    ],
)
def test_problems(row, expected, tmp_path):
    (tmp_path / "shop.tgz").touch()
    found = [*_row.check_chart("shop", row, directory=str(tmp_path))]
    assert [expected in one.what for one in found] == [True] * bool(expected)
    assert "hunter2" not in str(found)
