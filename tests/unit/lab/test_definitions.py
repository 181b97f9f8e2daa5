# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

import pytest
import yaml

from lab.definitions import GATEWAY, as_released


@pytest.mark.parametrize("group", [GATEWAY, "metallb.io"])
def test_only_gateway_api_needs_an_approval(group: str) -> None:
    released = yaml.safe_load(
        as_released(yaml.safe_dump({"metadata": {"annotations": {}}, "spec": {"group": group}}), version="1.2.3")
    )
    assert ("api-approved.kubernetes.io" in released["metadata"]["annotations"]) is (group == GATEWAY)


def test_experimental_fields_are_left_out() -> None:
    kept = {
        "description": {"description": "A field of this name."},
        "port": {"description": "<gateway:experimental:description>"},
    }
    versions = [{"properties": {**kept, "retry": {"description": "Text. <gateway:experimental>"}}}]
    generated = yaml.safe_dump({"metadata": {}, "spec": {"group": GATEWAY, "versions": versions}})
    assert yaml.safe_load(as_released(generated, version="1.2.3"))["spec"]["versions"] == [{"properties": kept}]
