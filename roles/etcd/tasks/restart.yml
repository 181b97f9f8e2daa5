---
- name: Check that the other members keep their quorum
  ansible.builtin.import_tasks: check_quorum.yml

# If the address has changed, the member list needs the new one before the member restarts.
- name: Update the member list
  ansible.builtin.import_tasks: update_address.yml
  when: __etcd_peer_url not in (etcd_before_restart.cluster | default({})).members | default([]) | map(attribute='peer_urls') | flatten

- name: Restart the member
  quorate.kubernetes.from_definition:
    part: "{{ __etcd_this.part }}"
    module: components

- name: Wait until all members agree
  ansible.builtin.import_tasks: confirm.yml
