---
- name: Check which nodes of the wave can change together
  ansible.builtin.include_role:
    name: quorate.kubernetes.workers
    tasks_from: check_wave
  vars:
    __workers_wave: "{{ __pools_wave }}"
  when: __pools_checks_wave

- name: Take each turn
  ansible.builtin.include_tasks: begin_batch.yml
  loop: "{{ lookup('quorate.kubernetes.plan', 'wave').turns if __pools_checks_wave else [__pools_wave] }}"
  loop_control:
    loop_var: __pools_batch
