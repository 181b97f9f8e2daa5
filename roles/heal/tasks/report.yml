---
- name: Report what to change in the inventory
  ansible.builtin.debug:
    msg: "{{ __heal_report }}"
  # One report for all hosts.
  run_once: true

# Last, so that the next check repeats what is missing if the run is interrupted before.
- name: Record that the replacements are finished
  quorate.kubernetes.step:
    run: _operations/_heal/_heal_step.py
    directory: "{{ __heal_directory }}"
    spares: "{{ lookup('quorate.kubernetes.plan', 'replacement.spares') }}"
    state: finished
  # One record for all hosts.
  run_once: true
