---
# Saves a verified snapshot of etcd on a member and on the control node.
# Also saves the CAs and keys on the control node, in an encrypted archive.
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_needs: etcd}

- name: Save a snapshot of etcd
  import_playbook: stages/snapshot.yml

- name: Save the CAs and keys
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Save an encrypted archive
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: archive
      # They are files of the control node.
      run_once: true

- name: Release the lock of the cluster
  import_playbook: stages/unlock.yml
