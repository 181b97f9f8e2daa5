# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: prometheus_config
short_description: Write the configuration with which Prometheus reads the metrics of a cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the content of C(prometheus.yml). It names the files C(ca.crt), C(client.crt), C(client.key) and C(rules.yml) in the same directory.
positional: _input
options:
  _input:
    description:
      - The fact C(cluster_topology).
    type: dict
    required: true
  labels:
    description:
      - Which labels the series get, as in the variable C(monitoring_label_scheme).
    type: str
    choices: [quorate, kube-prometheus]
    default: quorate
  alertmanagers:
    description:
      - URLs of the Alertmanagers that get the alerts.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
content: "{{ cluster_topology | quorate.kubernetes.prometheus_config | to_nice_yaml }}"
"""

RETURN = r"""
_value:
  description: The configuration.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils._operations._monitoring import _scraping


class FilterModule:
    """The filter prometheus_config."""

    def filters(self) -> dict[str, Callable[..., dict[str, Any]]]:
        return {"prometheus_config": _scraping.build_prometheus_config}
