---
- name: Send what the run has changed to the remote
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.with_remote') if __unlock_sends | default(true) else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the folder with the remote
      ansible.builtin.include_role:
        name: quorate.kubernetes.pki
        tasks_from: remote
      # They are files of the control node.
      run_once: true

# A run that ends before this stage is recorded as failed. Its keepers release the lock then.
- name: Release the lock of the cluster
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Record that the run has finished, and release the lock
      quorate.kubernetes.cluster_lock:
        state: released
      # One lock for all hosts.
      run_once: true
