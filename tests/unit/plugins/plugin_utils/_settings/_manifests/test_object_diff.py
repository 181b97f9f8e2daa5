"""The diff of many objects."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._manifests import _object_diff

LABEL = ["-    helm.sh/chart: shop-1", "+    helm.sh/chart: shop-2"]
IMAGE = ["-  image: shop:1", "+  image: shop:2"]


def test_long_diff_keeps_the_image_and_all_deletions():
    changes = [(f"update Service s{number}", LABEL) for number in range(150)]
    changes += [(f"update ConfigMap c{number}", ["+" + "x" * 900] * 90) for number in range(20)]
    changes += [("update Deployment shop", [*LABEL, _object_diff.GAP, *IMAGE]), ("delete Service old", [])]
    lines = _object_diff.format_changes(changes, is_verbose=False)
    assert {*IMAGE, "delete Service old", "update ConfigMap c19"} <= set(lines)
    assert len(lines) < 250
    assert max(map(len, lines)) < 250
    assert len(_object_diff.format_changes(changes, is_verbose=True)) == sum(1 + len(diff) for _what, diff in changes)


def test_short_diff_stays_but_a_definition_takes_one_line():
    service = {"after_header": "Service shop", "before": "a: 1\n", "after": "a: 2\n"}
    definition = {"after_header": "CustomResourceDefinition carts", "before": "", "after": "a: 1\n" * 900}
    parts = _object_diff.shorten_module_diff([definition, service], is_verbose=False)
    assert parts == [{"prepared": "create CustomResourceDefinition carts\n"}, service]
