---
# For rescue sections. Ansible would end the whole run if a play had only this host.
- name: Record that the host has failed
  ansible.builtin.group_by:
    key: workers_left_out
  changed_when: false

- name: Fail, unless the run can go on without the host
  ansible.builtin.fail:
    msg: "{{ __cluster_failure }}"
  when: inventory_hostname not in lookup('quorate.kubernetes.plan', 'left_out')
