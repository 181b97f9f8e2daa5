---
# record_failure.yml adds the nodes that failed to the group nodes_failed.
- name: Report the failure, and what to run next
  ansible.builtin.fail:
    msg: "{{ (groups.get('nodes_failed', []) + [inventory_hostname]) | unique | quorate.kubernetes.failure_report(hostvars) }}"
  vars: {__cluster_names_hosts: true}
