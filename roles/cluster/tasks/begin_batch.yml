---
- name: Begin the batch, or postpone it
  ansible.builtin.import_tasks: window.yml
  vars:
    __cluster_window_before: nodes
    __cluster_window_hosts: "{{ __cluster_turn }}"

- name: Leave this batch and the later ones to the next run
  ansible.builtin.meta: end_play
  when: lookup('quorate.kubernetes.plan', 'postponed.hosts') | length > 0
