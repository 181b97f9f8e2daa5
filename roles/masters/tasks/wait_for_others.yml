---
- name: Wait until this run holds the run lock
  quorate.kubernetes.step:
    run: _state/_lock/_cluster_lock_step.py
    state: held
    majority: "{{ cluster_lock_majority | default(true) }}"
  when: __masters_others | length > 0 and __masters_api_server_runs

- name: Wait until all other API servers are ready
  ansible.builtin.import_tasks: check_others.yml

- name: Check that this run still holds the run lock
  quorate.kubernetes.step:
    run: _state/_lock/_cluster_lock_step.py
    state: held
    majority: "{{ cluster_lock_majority | default(true) }}"
    # Otherwise the result of the task before would be outdated.
    wait: false
  when: __masters_others | length > 0 and __masters_api_server_runs
