---
- name: Search the host
  ansible.builtin.import_tasks: find_file_uses.yml

- name: Stop if the rotation would lock something out
  quorate.kubernetes.step:
    run: _operations/_adoption/_adoption_plan_step.py
    goal: rotate
    next_stages: "{{ rotate_before.next }}"
    pki_directory: "{{ rotate_pki_directory }}"
  # One report for all hosts.
  run_once: true
