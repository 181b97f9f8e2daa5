---
- name: Tell scripts that the window has ended
  # All hosts, so that the task sees which are lost.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') if lookup('quorate.kubernetes.plan', 'run.has_window_ended') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the file of the window
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: window
      vars: {__cluster_window_state: written}

# Last, because Ansible ends the run here if the play has a host.
- name: End the run with the exit code 4
  hosts: "{{ lookup('quorate.kubernetes.plan', 'run.ends_window') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Report that the window has ended
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: window
      vars: {__cluster_window_state: ended}
