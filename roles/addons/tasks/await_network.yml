---
- name: Wait until the nodes are ready
  ansible.builtin.import_tasks: nodes.yml
  vars: {__addons_waits: true}
  when: __addons_expects_network

- name: Report that the nodes need a CNI
  ansible.builtin.debug:
    msg: >-
      Nodes are NotReady, and DNS does not run, until they have a CNI. Install one, or name its manifests in addons_network_files.
      If it is an entry of addons_extra, set network: true there, so that runs wait for it.
  when: not __addons_expects_network
