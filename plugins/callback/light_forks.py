# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: light_forks
type: aggregate
short_description: Deprecated. Do nothing
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: It replaced private parts of Ansible and Jinja, which change with each version.
  alternative: None. Remove it from C(callbacks_enabled) in C(ansible.cfg).
description:
  - This callback has no effect. It exists so that a configuration that names it still loads.
options:
  send_bytecode:
    description:
      - This option has no effect.
    type: bool
    default: false
    deprecated:
      why: Modules are always sent as source code.
      version: 2.0.0
      collection_name: quorate.kubernetes
      alternatives: none, remove the setting
    ini:
      - section: callback_light_forks
        key: send_bytecode
    env:
      - name: QUORATE_SEND_BYTECODE
"""

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    """Does nothing. Ansible prints the deprecation that meta/runtime.yml declares."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "quorate.kubernetes.light_forks"
    CALLBACK_NEEDS_ENABLED = True
