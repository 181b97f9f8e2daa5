---
# Rolls a fully or partly adopted cluster back to kubeadm, with its current data. Pods keep running. It works until adopt_finish has run.
# Manual: docs/adopt.md#give-the-cluster-back-to-kubeadm
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_purpose: adopt}

- name: Plan the rollback
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the hosts, and decide what is left to do
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: plan
      vars:
        __adopt_goal: rollback

- name: Run the hook before_run
  import_playbook: stages/before_changes.yml
  vars: {__cluster_hooks: [before_run]}

- name: Begin the rollback
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Record the rollback on all hosts
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: begin_rollback

- name: Roll back the nodes
  import_playbook: adoption/nodes.yml
  vars: {__adopt_owner: kubeadm}

# Before the masters, because a node that the inventory lacks still needs our API servers.
- name: Restore the DaemonSets
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Let the DaemonSets run on all nodes
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: restore_daemon_sets
      when: __adopt_plan.recorded != [] and __adopt_plan.down.values() | select | list == []

- name: Roll back the masters
  import_playbook: adoption/masters.yml
  vars: {__adopt_owner: kubeadm}

- name: End the rollback
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove the rest of the collection
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: end_rollback
      when: __adopt_plan.recorded != []

- name: Run the hook after_run, and release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __cluster_hooks: [after_run]
    __unlock_next:
      - manage the cluster with kubeadm again. The directory pki has copies of its CA keys, so keep it secret or delete it.
