# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: expelled_hosts
short_description: Find the hosts that API servers have to refuse
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the hosts of C(expelled_hosts.txt), and those that a master of this run refuses although that file lacks them.
  - A ban of a master ends when the certificates of the host have expired, or when the Kubernetes CA has been replaced since.
  - The playbooks of the collection use it. It needs the fact C(cluster_topology).
options:
  _terms:
    description:
      - Directory of the CAs.
    type: list
    elements: path
    required: true
  files:
    description:
      - Content of C(authorization.yaml) on masters that this run has not observed.
    type: list
    elements: str
    default: []
  planned:
    description:
      - Internal. Lines that this run adds to the record. In check mode the file does not get them.
    type: list
    elements: str
    default: []
  pool_names:
    description:
      - Internal. Return the patterns of the names that a revocation for all users exempts, in place of the bans.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Show the expelled hosts
  ansible.builtin.debug:
    msg: "{{ lookup('quorate.kubernetes.expelled_hosts', inventory_dir ~ '/pki') }}"
"""

RETURN = r"""
_raw:
  description:
    - One dictionary, with the line of the record for each host.
  type: list
  elements: dict
"""

from typing import Any, Optional

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._common import _local
from ..plugin_utils._define import _bans
from ..plugin_utils._settings import _record
from ..plugin_utils._state._pki import _authority


class LookupModule(LookupBase):
    """Reads the record and the observations of the masters."""

    def run(self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[Any]:
        self.set_options(direct=kwargs)
        store = _authority.AuthorityStore(str(terms[0]))
        try:
            bans = _bans.find(
                variables or {}, store, files=self.get_option("files"), planned=self.get_option("planned")
            )
            return [list(bans.pool_names) if self.get_option("pool_names") else dict(bans.lines)]
        except (_authority.AuthorityError, _local.LocalError, _record.RecordError) as error:
            raise AnsibleLookupError(str(error)) from error
