---
# A play has no variables of hosts before it has hosts, except through hostvars. The lookup plan reads it there.
- name: Keep the plan for later plays
  # Not returned as ansible_facts by the action, because a fact cache would keep it for later runs.
  ansible.builtin.set_fact:
    __cluster_plan: "{{ __cluster_decided.run_plan }}"
  delegate_to: localhost  # also if the limit of the run leaves it out
  delegate_facts: true
  become: false
  vars:
    ansible_become: false
  # One plan for all hosts.
  run_once: true
