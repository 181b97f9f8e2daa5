---
__addons_image_source: >-
  {{ artifacts_images | default('archives' if artifacts_source | default('official') == 'directory' else 'registry') }}

# The nodes of this run, with the labels that a kubelet may not set itself, such as node-role.kubernetes.io/control-plane.
__addons_nodes: "{{ ansible_play_hosts | map('extract', cluster_topology.hosts) | map('quorate.kubernetes.node_object') }}"

# The templates of all enabled add-ons.
__addons_templates: "{{ __addons_all | selectattr('enabled') | map(attribute='template') | list }}"
__addons_all:
  - {template: "{{ addons_coredns_template }}", enabled: "{{ addons_coredns | bool }}"}
  - {template: "{{ addons_metrics_server_template }}", enabled: "{{ addons_metrics_server | bool }}"}
  - {template: "{{ addons_headlamp_template }}", enabled: "{{ addons_headlamp | bool }}"}
