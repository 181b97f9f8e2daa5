#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: component_plan
short_description: Internal. Plan what M(quorate.kubernetes.components) will do on a host
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Compares components with the fact C(host_observation), which M(quorate.kubernetes.host_facts) returns. The host is not contacted.
  - With O(group) or O(groups), it adds the host to groups. The task then needs C(changed_when=false), because Ansible counts a new group as a change.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  action:
    description:
      - Overrides the action of the host, such as C(join) for a new etcd member. By default it follows from the components.
    type: str
  also:
    description:
      - Further findings about the host, each true or false. They are returned as RV(also), for M(quorate.kubernetes.run_plan).
    type: dict
    default: {}
  components:
    description:
      - The components, as O(quorate.kubernetes.components#module:components) describes them.
    type: list
    elements: dict
    required: true
  files:
    description:
      - Files that belong to no component, such as those of a timer. RV(differing_files) has the result.
      - Each has a C(path), and its C(content) or C(template). Without both, the file has to be absent.
    type: list
    elements: dict
    default: []
  group:
    description:
      - Prefix of a group that the host joins. The name of the group ends with RV(action), such as C(nodes_restart).
      - A host with no changes joins no such group.
    type: str
  groups:
    description:
      - Further groups that the host always joins. Empty names are ignored.
    type: list
    elements: str
    default: []
seealso:
  - module: quorate.kubernetes.components
  - module: quorate.kubernetes.run_plan
"""

EXAMPLES = r"""
- name: Plan the control plane
  quorate.kubernetes.component_plan:
    components: "{{ my_components }}"
    group: control_plane
  changed_when: false
  register: control_plane_plan
"""

RETURN = r"""
action:
  description:
    - What happens to the host. V(restart) if a running component is restarted or stopped, V(start) for any other change, or V(unchanged).
    - The value of O(action), if it is set.
  returned: always
  type: str
  sample: restart
actions:
  description:
    - What happens to each component that has to be changed. V(restart), V(stop), V(start), V(reload), V(repair), or V(update) if only its files change.
    - V(repair) sets right what something else has changed in the pod network, while the component runs.
  returned: always
  type: dict
  sample: {kube-apiserver: restart, kube-scheduler: start}
also:
  description: The findings of O(also).
  returned: always
  type: dict
  sample: {store_network: true}
differing_files:
  description: The paths of O(files) that the host has with another content.
  returned: always
  type: list
  elements: str
  sample: [/etc/systemd/system/etcd-snapshot.timer]
plan:
  description: The steps in words. Do not parse them.
  returned: always
  type: list
  elements: str
  sample: ["write /etc/hello/index.html (content)", "restart hello.service (changed: /etc/hello/index.html)"]
"""
