---
- name: Send what the run has changed to the remote
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.with_remote') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Store the records in the cluster, because the remote may be down
      quorate.kubernetes.cluster_records:
      # They belong to the cluster.
      run_once: true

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
    - name: Store the records in the cluster
      quorate.kubernetes.cluster_records:
      # They belong to the cluster.
      run_once: true

    - name: Record that the run has finished, and release the lock
      quorate.kubernetes.cluster_lock:
        state: released
      # One lock for all hosts.
      run_once: true
