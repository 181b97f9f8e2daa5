# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: prometheus_objects
short_description: Write the objects with which the Prometheus Operator reads the metrics of a cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns a ScrapeConfig for each component, and a PrometheusRule.
  - They read the client certificate from the Secret C(quorate-monitoring), with the keys C(ca.crt), C(client.crt) and C(client.key).
positional: _input, rules
options:
  _input:
    description:
      - The fact C(cluster_topology).
    type: dict
    required: true
  rules:
    description:
      - Content of a file with rules of Prometheus.
    type: dict
    required: true
  labels:
    description:
      - Which labels the series get, as in the variable C(monitoring_label_scheme).
    type: str
    choices: [quorate, kube-prometheus]
    default: quorate
"""

EXAMPLES = r"""
objects: "{{ cluster_topology | quorate.kubernetes.prometheus_objects({'groups': []}) }}"
"""

RETURN = r"""
_value:
  description: The objects.
  type: list
  elements: dict
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils._operations._monitoring import _scraping


class FilterModule:
    """The filter prometheus_objects."""

    def filters(self) -> dict[str, Callable[..., list[dict[str, Any]]]]:
        return {"prometheus_objects": _scraping.build_operator_objects}
