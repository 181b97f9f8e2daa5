# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: snapshot_facts
short_description: Verify an etcd snapshot on the control node
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Verifies the checksum at the end of a snapshot, before it is copied to a host.
  - M(quorate.kubernetes.etcd_snapshot) reads its contents on a host.
options:
  _terms:
    description:
      - Paths of the snapshots.
    type: list
    elements: path
    required: true
"""

EXAMPLES = r"""
- name: Show what is wrong with a snapshot
  ansible.builtin.debug:
    msg: "{{ lookup('quorate.kubernetes.snapshot_facts', 'snapshots/20261121T120000Z.db').problem }}"
"""

RETURN = r"""
_raw:
  description:
    - One entry for each path. C(problem) is a sentence, or empty if the snapshot is valid.
    - C(size) is in bytes. C(sha256) is the digest of the file. C(modified) is the time of the last change in UTC.
  type: list
  elements: dict
"""

from pathlib import Path
from typing import Any, Optional

from ansible.plugins.lookup import LookupBase

from ..plugin_utils._operations._backup import _snapshot_files


class LookupModule(LookupBase):
    """Verifies snapshots."""

    def run(
        self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **kwargs: Any
    ) -> list[_snapshot_files.SnapshotFacts]:
        self.set_options(var_options=variables, direct=kwargs)
        paths = [Path(str(term)).expanduser() for term in terms]
        return [_snapshot_files.read_facts(path) for path in paths]
