# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: kubelet_protection
short_description: Internal. Choose the settings of kubelet that protect its host
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the reserved resources and the grace periods of a shutdown, without those that the user has decided in another way.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The resources to reserve.
    type: dict
    required: true
  graceful_shutdown:
    description:
      - Whether pods get time to stop when the host shuts down.
    type: bool
    required: true
  config:
    description:
      - The KubeletConfiguration of the user.
    type: dict
    required: true
  flags:
    description:
      - The flags of the user for kubelet.
    type: dict
    required: true
"""

from collections.abc import Callable, Mapping
from typing import Any

from ..plugin_utils._settings._programs import _node_protection


def kubelet_protection(
    _input: Mapping[str, str], *, graceful_shutdown: bool, config: Mapping[str, Any], flags: Mapping[str, Any]
) -> dict[str, Any]:
    return _node_protection.build_settings(_input, graceful_shutdown=graceful_shutdown, config=config, flags=flags)


class FilterModule:
    """The filter kubelet_protection."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"kubelet_protection": kubelet_protection}
