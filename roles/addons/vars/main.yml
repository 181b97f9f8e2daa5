---
__addons_image_source: >-
  {{ artifacts_images
  | default('archives' if artifacts_bundle | default('') or artifacts_source | default('official') == 'directory' else 'registry') }}

# An image from an archive has no registry digest.
__addons_headlamp_image: >-
  {{ cluster_topology.further_images.values() | selectattr('registry', 'eq', addons_headlamp_image) | map(attribute='archives') | first
  | default(addons_headlamp_image) if artifacts_bundle | default('') and __addons_image_source == 'archives' else addons_headlamp_image }}

# The OIDC providers whose tokens the API servers accept.
__addons_oidc_issuers: >-
  {{ (masters_authentication_config | default({}) | quorate.kubernetes.as_mapping).jwt | default([], true) | map(attribute='issuer') }}

# The nodes of this run, with the labels that a kubelet may not set itself, such as node-role.kubernetes.io/control-plane.
__addons_nodes: "{{ __addons_hosts | map('extract', cluster_topology.hosts) | map('quorate.kubernetes.node_object') }}"
__addons_state: present
__addons_awaited: "{{ __addons_hosts }}"
__addons_node_names: "{{ __addons_awaited | map('extract', cluster_topology.hosts, 'name') }}"
__addons_hosts: "{{ lookup('quorate.kubernetes.plan', 'run.nodes') if __cluster_step is defined else ansible_play_hosts }}"

# The nodes that this run has started. One that had no CNI before may need a later step.
__addons_started: >-
  {{ lookup('quorate.kubernetes.plan', 'changes.start_kubelet') | reject('in', lookup('quorate.kubernetes.plan', 'survey.without_network')) | list
  if lookup('quorate.kubernetes.plan', 'survey.has_network') else [] }}

# With a CNI of the user, await_network.yml waits.
__addons_waits: "{{ not cluster_topology.network.is_own }}"

# The hosts whose nodes have not become ready, and whether the run may go on without them.
__addons_late: "{{ cluster_topology.hosts | dict2items | selectattr('value.name', 'in', __addons_ready.not_ready) | map(attribute='key') }}"
__addons_goes_on: >-
  {{ __addons_ready.not_ready | default({}) | length > 0 and __addons_late is subset(lookup('quorate.kubernetes.plan', 'cluster.only_workers'))
  and (__addons_late + groups.get('workers_left_out', [])) | length <= lookup('quorate.kubernetes.plan', 'cluster.may_leave_out') | int }}

# Whether pods can run by the end of this run. They cannot if the user installs a CNI afterwards.
__addons_expects_network: >-
  {{ lookup('quorate.kubernetes.plan', 'survey.has_network') or cluster_topology.network.addons | length > 0 or __addons_has_network_manifests }}
__addons_has_network_manifests: >-
  {{ addons_network_files | quorate.kubernetes.as_list | length > 0
  or addons_network_text | length > 0 or addons_network_objects | quorate.kubernetes.as_list | length > 0 }}

# If the CNI is an add-on, await_cloud_controller.yml waits.
__addons_waits_for_cloud: "{{ not cluster_topology.network.is_own or (__addons_expects_network and not cluster_topology.network.addons) }}"
