---
- name: Check the canaries, but allow their repair
  ansible.builtin.import_tasks: check_canaries.yml
  vars:
    __upgrade_repairs_canary: "{{ lookup('quorate.kubernetes.plan', 'order.restart_nodes.hosts') is subset(__upgrade_untested) }}"
