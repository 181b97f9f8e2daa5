---
# If they do not work, the run names the nodes, instead of waiting in vain for each add-on.
- name: Wait until the nodes are ready
  ansible.builtin.import_tasks: nodes.yml
  vars: {__addons_waits: true}
  when: __addons_has_network_manifests
