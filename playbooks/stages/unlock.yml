---
- name: Run hooks, and write the backup storage and the plan files
  hosts: "{{ lookup('quorate.kubernetes.steps', 'after_changes', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    # The hooks that run here.
    __cluster_hooks: []
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: ../tasks/steps.yml
      vars: {__cluster_stages: [after_changes], __cluster_mode: once}

# A run that ends before this stage is recorded as failed. Its renewers release the lock then.
- name: Release the run lock
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    # The playbook drill has a report of its own.
    __unlock_summarizes: true
    # What a run has achieved, if its list of changes does not show that.
    __unlock_done: []
    # What to do after a run.
    __unlock_next: []
  tasks:
    - name: Record that the run has finished, and release the run lock
      quorate.kubernetes.step:
        run: _state/_lock/_cluster_lock_step.py
        state: released
      # One lock for all hosts.
      run_once: true

    - name: Summarize the run
      quorate.kubernetes.step:
        run: _report/_summary_step.py
        done: "{{ [] if ansible_check_mode else __unlock_done }}"
        next: "{{ __unlock_next }}"
      when: __unlock_summarizes
      # One summary for all hosts.
      run_once: true
