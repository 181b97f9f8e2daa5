---
# Takes over a running kubeadm cluster in place, with the inventory that adopt_survey has written. Pods keep running. Run it again after an interruption.
# Usual variables: adopt_accept_differences, adopt_accept_downtime
# Manual: docs/adopt.md#adopt-the-cluster
- name: Check the inventory, take the run lock, and read the records
  import_playbook: stages/begin.yml
  vars: {__cluster_observes: inventory, __cluster_installs: true, __cluster_purpose: adopt, __cluster_refuses: ineffective}

- name: Plan the adoption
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
        __adopt_goal: adopt

- name: Use the imported keys
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory again
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: check
      vars:
        __cluster_run: "{{ cluster_topology.run }}"
      when: hostvars[cluster_topology.masters | first]['__adopt_imported'] | default({}) is changed  # noqa: no-handler - for other hosts

- name: Observe every host
  import_playbook: stages/observe_hosts.yml
- name: Run the hook before_run
  import_playbook: stages/before_changes.yml
  vars: {__cluster_hooks: [before_run]}

- name: Begin the adoption
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the hosts, and record the adoption
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: begin

# The role masters reads from the new records whether Secrets have to stay in plain text.
- name: Observe the hosts again
  import_playbook: stages/observe_hosts.yml
  when: not ansible_check_mode
- name: Install binaries and certificates
  import_playbook: stages/prepare.yml
  when: not ansible_check_mode

- name: Prepare kubeadm's components for the adoption
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Save a snapshot, and exchange certificates
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: prepare

- name: Adopt the masters
  import_playbook: adoption/masters.yml
  vars: {__adopt_owner: collection}
- name: Adopt the nodes
  import_playbook: adoption/nodes.yml
  vars: {__adopt_owner: collection}

- name: Compare the adopted hosts with the inventory
  import_playbook: adoption/verify.yml
  # Check mode has moved nothing.
  when: not ansible_check_mode or (__adopt_decided is defined and __adopt_decided.adoption.nodes == [])

- name: Complete the adoption
  hosts: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Record the adoption on all hosts
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: complete

- name: Run the hook after_run, and release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __cluster_hooks: [after_run]
    __unlock_next:
      - To give the cluster back to kubeadm, run the playbook adopt_rollback.
      - To keep it, run the playbooks backup, drill and adopt_finish.
