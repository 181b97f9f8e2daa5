---
# It starts at any address, but members that join later would look for it at the former one.
- name: Start the member at its new address
  quorate.kubernetes.from_definition:
    part: "{{ __etcd_this.part }}"
    module: components
    arguments:
      allow_restart: false
  vars:
    etcd_phase: moving

- name: Update the member list
  ansible.builtin.import_tasks: update_address.yml
