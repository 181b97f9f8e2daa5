# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: standalone_components
short_description: Define the components that need no role
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the definitions of the standalone components of a node, such as C(node-exporter). A standalone component has no role of its own.
  - A component that is on the node, but that the node should no longer run, gets the state V(absent).
positional: _input, present, templates
options:
  _input:
    description:
      - Kinds of the host, C(kinds) of a host of the topology.
    type: list
    elements: str
    required: true
  present:
    description:
      - The components that were observed on the host, by name.
    type: dict
    required: true
  templates:
    description:
      - Unit templates that replace those of the collection, by name of the component.
    type: dict
    default: {}
  server:
    description:
      - URL of the API, for components with an identity.
    type: str
    default: ""
  timeout:
    description:
      - Seconds in which each component has to become ready.
    type: float
    default: 60
"""

EXAMPLES = r"""
components: "{{ ['node', 'worker', 'node_metrics'] | quorate.kubernetes.standalone_components(host_observation.components) }}"
"""

RETURN = r"""
_value:
  description: Definitions, as the module M(quorate.kubernetes.components) takes them.
  type: list
  elements: dict
  sample:
    - name: node-exporter
      unit_template: node-exporter.service.j2
      user: node-exporter
      ready: {url: "http://127.0.0.1:9100/metrics"}
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any, Optional

from ..plugin_utils._define import _standalone


def standalone_components(
    _input: Sequence[str],
    present: Mapping[str, Any],
    templates: Optional[Mapping[str, str]] = None,
    *,
    server: str = "",
    timeout: float = 60,
) -> list[dict[str, Any]]:
    return _standalone.build_definitions(
        _input, present=present, templates=templates or {}, server=server, timeout=float(timeout)
    )


class FilterModule:
    """The filter standalone_components."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"standalone_components": standalone_components}
