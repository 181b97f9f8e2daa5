---
# Brings a namespace or some objects back from a backup, while the cluster runs:
# ansible-playbook quorate.kubernetes.restore_objects -e restore_objects_namespace=shop
# It writes manifests to look at, and asks for confirmation. Nothing that exists is overwritten.
# Usual variables: restore_objects_namespace, restore_objects_names, restore_snapshot, restore_objects_confirmed
# Manual: docs/recover.md#restore-a-namespace-or-an-object
- name: Check the inventory, take the run lock, and read the records
  import_playbook: stages/begin.yml
  vars: {__cluster_needs: masters, __cluster_purpose: upkeep}

- name: Find a master that can read the snapshot
  import_playbook: stages/reachable_master.yml

- name: Restore objects from a snapshot
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the manifests, and create the missing objects
      ansible.builtin.import_role:
        name: quorate.kubernetes.restore_objects
        tasks_from: run
      # One restore for the cluster.
      run_once: true

- name: Release the run lock
  import_playbook: stages/unlock.yml
