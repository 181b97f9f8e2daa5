---
# Removes everything that the collection installed on the hosts: on all of them, or on those of --limit. Needs -e reset_confirmed=true.
# Usual variables: reset_confirmed, reset_delete_data, reset_delete_pki
# Manual: docs/workers.md#uninstall-the-cluster
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars:
    __cluster_needs: inventory
    __cluster_playbook: {bans_nodes: true, empties_hosts: true, ignores_maintenance: true}
    __cluster_purpose: "{{ 'report' if reset_force | default(false) | bool else 'reset' }}"

- name: Ask for confirmation, and check that the rest of the cluster survives
  # Spares too, because one may be a member of etcd, or may hold the data of a former member.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.inventory') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check before anything is changed
      ansible.builtin.import_role:
        name: quorate.kubernetes.reset
        tasks_from: preflight

- name: Remove members from etcd, one at a time
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Remove the member
      ansible.builtin.import_role:
        name: quorate.kubernetes.reset
        tasks_from: leave_etcd

# Before the reset, which a host may not pass. A copy of its disk would keep its keys anyway.
- name: Ban the nodes in the cluster that stays
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Ban the certificates of the nodes
      ansible.builtin.import_role:
        name: quorate.kubernetes.reset
        tasks_from: ban
      when: __reset_staying_masters | length > 0
      # One ban for all of them.
      run_once: true

- name: Reset the hosts
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.inventory') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Reset the host
      ansible.builtin.import_role:
        name: quorate.kubernetes.reset
        tasks_from: reset_host

- name: Delete the nodes from the cluster that stays
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Delete the node
      ansible.builtin.import_role:
        name: quorate.kubernetes.reset
        tasks_from: forget_node

- name: Clean up the control node
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.inventory') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: End the maintenance of hosts, if the whole cluster is reset
      ansible.builtin.import_role:
        name: quorate.kubernetes.reset
        tasks_from: end_maintenance
      # One record for the cluster.
      run_once: true

    - name: Let site build a new cluster, if the whole cluster is reset
      ansible.builtin.import_role:
        name: quorate.kubernetes.reset
        tasks_from: permit_build
      # One file for the cluster.
      run_once: true

    - name: Back up the CAs
      ansible.builtin.import_role:
        name: quorate.kubernetes.reset
        tasks_from: back_up_control_node
      when: reset_delete_pki | bool and ansible_play_hosts | length == ansible_play_hosts_all | length
      # They are files of the control node.
      run_once: true

- name: Release the run lock
  import_playbook: stages/unlock.yml
