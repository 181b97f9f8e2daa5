---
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
