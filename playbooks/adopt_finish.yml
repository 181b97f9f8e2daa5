---
# Ends an adoption for good: deletes the CA keys on the masters and kubeadm's objects, and takes over CoreDNS. Needs a backup that has passed the drill.
# Usual variables: adopt_confirmed
# Manual: docs/adopt.md#finish-the-adoption
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars:
    __cluster_installs: true
    __cluster_manifests: true
    __cluster_needs: masters
    __cluster_needs_all_nodes: true
    __cluster_playbook: {manages_addons: true}
    __cluster_purpose: adopt

- name: Check the adoption, the backup and the confirmation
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
        __adopt_goal: finish

- name: Read the cluster state, if versions change
  import_playbook: stages/cluster_state.yml
- name: Check the hosts and versions
  import_playbook: stages/preflight.yml
- name: Run the hook before_run
  import_playbook: stages/before_changes.yml
  vars: {__cluster_hooks: [before_run]}
- name: Change what differs from the inventory
  import_playbook: adoption/converge.yml
- name: Report nodes that failed
  import_playbook: stages/report_failures.yml

- name: Make the adoption permanent
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Delete kubeadm's keys and objects
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: finish

- name: Label the nodes, and take over CoreDNS
  import_playbook: stages/finish.yml
- name: Check that the run has completed its plan
  import_playbook: stages/verify.yml

- name: Finish the adoption
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Back up the records of the adoption
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: forget

- name: Run the hook after_run, and release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __cluster_hooks: [after_run]
    __unlock_next:
      - run the playbook status, which lists the hardening that is still off.
