# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

import pytest
import yaml

from lab.definitions import GATEWAY, as_released


@pytest.mark.parametrize("group", [GATEWAY, "metallb.io"])
def test_only_gateway_api_needs_an_approval(group: str) -> None:
    released = yaml.safe_load(
        as_released(
            yaml.safe_dump({"metadata": {"name": "a", "annotations": {}}, "spec": {"group": group, "versions": []}}),
            version="1.2.3",
        )
    )
    assert ("api-approved.kubernetes.io" in released["metadata"]["annotations"]) is (group == GATEWAY)


def test_experimental_fields_are_left_out() -> None:
    kept = {
        "description": {"description": "A field of this name."},
        "port": {"description": "<gateway:experimental:description>"},
    }
    versions = [{"name": "v1", "properties": {**kept, "retry": {"description": "Text. <gateway:experimental>"}}}]
    generated = yaml.safe_dump({"metadata": {}, "spec": {"group": GATEWAY, "versions": versions}})
    assert yaml.safe_load(as_released(generated, version="1.2.3"))["spec"]["versions"] == [
        {"name": "v1", "properties": kept}
    ]


def test_standard_channel_has_its_rules_and_serves_no_alpha_version() -> None:
    markers = [
        f'<gateway:{name}:validation:XValidation:message="{name}",rule="self > 1">'
        for name in ("standard", "experimental")
    ]
    fields = {
        "port": {"description": "\n".join(markers)},
        "addresses": {"description": "<gateway:validateIPAddress>", "items": {}},
    }
    versions = [{"name": "v1", "served": True, "properties": fields}, {"name": "v1alpha2", "served": True}]
    generated = yaml.safe_dump({"metadata": {}, "spec": {"group": GATEWAY, "versions": versions}})
    stable, alpha = yaml.safe_load(as_released(generated, version="1.2.3"))["spec"]["versions"]
    assert (stable["served"], alpha["served"]) == (True, False)
    assert stable["properties"]["port"]["x-kubernetes-validations"] == [{"message": "standard", "rule": "self > 1"}]
    assert "oneOf" in stable["properties"]["addresses"]["items"]
