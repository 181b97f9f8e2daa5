# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: local_metrics
short_description: List the metrics that components serve on the loopback address
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the URL of the metrics of each component of a host that serves them on its loopback address only.
positional: _input
options:
  _input:
    description:
      - Kinds of the host, C(kinds) of a host of the topology.
    type: list
    elements: str
    required: true
  balanced:
    description:
      - Whether nodes run a load balancer, C(api.balanced) of the topology.
    type: bool
    required: true
  moved:
    description:
      - Internal. The URLs that differ from the defaults, C(expects.moved_metrics) of a host of the topology.
    type: dict
"""

EXAMPLES = r"""
urls: "{{ ['etcd', 'node_metrics'] | quorate.kubernetes.local_metrics(balanced=true) }}"
"""

RETURN = r"""
_value:
  description: URL of the metrics of each component, by its name.
  type: dict
  sample:
    etcd: http://127.0.0.1:2381/metrics
    node-exporter: http://127.0.0.1:9100/metrics
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..plugin_utils._settings._network import _metrics_urls


def local_metrics(_input: Sequence[str], *, balanced: bool, moved: Mapping[str, str] | None = None) -> dict[str, str]:
    return _metrics_urls.get_local(_input, balanced=balanced, moved=moved or {})


class FilterModule:
    """The filter local_metrics."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"local_metrics": local_metrics}
