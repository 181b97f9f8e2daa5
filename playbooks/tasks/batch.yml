---
# Ansible fixes the batches when a play begins, but pods move. So a batch may take several turns, which all its hosts pass.
- name: Check which nodes of the wave can change together
  ansible.builtin.include_role:
    name: quorate.kubernetes.workers
    tasks_from: check_wave
  vars:
    __workers_wave: "{{ ansible_play_batch }}"
  when: lookup('quorate.kubernetes.plan', 'run.is_wave')

- name: Take each turn
  ansible.builtin.include_tasks: turn.yml
  loop: "{{ lookup('quorate.kubernetes.plan', 'run.turns') }}"
  loop_control:
    loop_var: __cluster_turn
