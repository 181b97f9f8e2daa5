---
- name: Report the downtime of each component
  ansible.builtin.debug:
    msg: "{{ __upgrade_summary.lines }}"
  vars:
    __upgrade_summary: "{{ cluster_topology | quorate.kubernetes.upgrade_summary(hostvars) }}"
  when: __upgrade_summary.lines | length > 0
