---
# Ends an adoption for good: deletes the CA keys on the masters and kubeadm's objects, takes over CoreDNS, and encrypts the Secrets.
# Needs a backup that has passed the drill, and ends with a new one.
# Usual variables: adopt_confirmed
# Manual: docs/adopt.md#finish-the-adoption
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars:
    __cluster_installs: true
    __cluster_manifests: true
    __cluster_refuses: ineffective
    __cluster_needs: masters
    __cluster_needs_all_nodes: true
    __cluster_playbook: {manages_addons: true}
    __cluster_purpose: adopt
    __cluster_saves_keys: true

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

- name: Check that the backup at the end would be whole
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the settings of the backup
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: require_backup
      # The same member saves it.
      run_once: true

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

- name: Observe the hosts again
  import_playbook: stages/observe_hosts.yml
- name: Let the API servers encrypt
  import_playbook: adoption/converge.yml
  vars: {__masters_ends_adoption: true}
- name: Label the nodes, and take over CoreDNS
  import_playbook: stages/finish.yml
- name: Check that the run has completed its plan
  import_playbook: stages/verify.yml

- name: Encrypt the Secrets that kubeadm has stored
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write all Secrets again
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: encrypt
      when: masters_encryption | default(true) | bool
      # Any master can do it.
      run_once: true

# The database keeps former revisions and free pages, and each snapshot would have them in plain text.
- name: Purge the plain text from the database
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compact and defragment etcd
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: maintain
      vars:
        etcd_compact: always
        # It blocks a member, which must not happen while another one is lost.
        etcd_defragment: "{{ 'always' if ansible_play_hosts | length == cluster_topology.etcd | length else 'never' }}"
        __etcd_retained_revisions: 0
      when: masters_encryption | default(true) | bool
      # One host maintains the whole cluster.
      run_once: true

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

- name: Save a backup of the finished cluster
  import_playbook: stages/backup.yml

- name: Run the hook after_run, and release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __cluster_hooks: [after_run]
    __unlock_next:
      - run the playbook status, which lists the hardening that is still off.
