---
# Compacts and defragments etcd, one member at a time and the leader last. Then it disarms the alarms. --check prints the plan.
# With -e etcd_corrupt_member=NAME it first removes a member that has the alarm CORRUPT. The data of that member is backed up on its host.
# If that member does not start because its data is damaged, it is backed up too, and the member joins again.
# Usual variables: etcd_corrupt_member, etcd_defragment, etcd_compact
# Manual: docs/etcd.md
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_needs: etcd, __cluster_purpose: upkeep, __cluster_playbook: {needs_all_members: true}}

- name: Find out whether the named members join again
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.etcd') if etcd_corrupt_member | default('') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Decide from the state of the members
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: rejoin
        members: "{{ etcd_corrupt_member }}"
      # One plan for all hosts.
      run_once: true

- name: Let members with damaged data join again
  import_playbook: stages/rejoin.yml

- name: Remove a corrupt member
  # Only members that answer through the quorum.
  hosts: >-
    {{ lookup('quorate.kubernetes.plan', 'survey.with_quorum') | reject('eq', etcd_corrupt_member) | list
    if etcd_corrupt_member | default('') and not lookup('quorate.kubernetes.plan', 'rejoin.hosts') else [] }}
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove the member from etcd
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: remove_corrupt_member
      # Any other member can remove it.
      run_once: true

- name: Back up the data of the corrupt member
  hosts: "{{ [] if lookup('quorate.kubernetes.plan', 'rejoin.hosts') else etcd_corrupt_member | default('') or [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # Again, because the play before has no hosts if the limit leaves out the other members.
    - name: Check that the member is corrupt, or has left
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: check_corrupt_member

    - name: Back up the data
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: back_up_data

- name: Maintain etcd
  hosts: "{{ [] if lookup('quorate.kubernetes.plan', 'rejoin.hosts') else lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compact, defragment and disarm alarms
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: maintain
      # One host maintains the whole cluster.
      run_once: true

- name: Maintain the etcd for Events
  hosts: "{{ [] if lookup('quorate.kubernetes.plan', 'rejoin.hosts') else lookup('quorate.kubernetes.plan', 'survey.running_events') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars: {__etcd_instance: events}
  tasks:
    - name: Compact, defragment and disarm alarms
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: maintain
      # One host maintains the whole cluster.
      run_once: true

- name: Release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __etcd_rejoin_step: run the playbook site, so that {{ etcd_corrupt_member | default('') }} joins etcd again. Until then, etcd has one member less.
    __unlock_next: ["{{ __etcd_rejoin_step if etcd_corrupt_member | default('') and not lookup('quorate.kubernetes.plan', 'rejoin.hosts') else '' }}"]
