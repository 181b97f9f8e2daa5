---
# Replaces dead etcd members with hosts of the group etcd_spares: ansible-playbook quorate.kubernetes.heal
# A member whose data is damaged needs no spare: it joins again on its host.
# The decision needs answers from a majority of the members. Without quorum nothing is changed.
# The watcher (playbook watch_etcd) runs it with -e heal_mode=patient. Then it ignores short outages and limits the number of replacements.
# Manual: docs/etcd.md#replace-dead-members-automatically
- name: Check the inventory, and read the records
  import_playbook: stages/begin.yml
  vars:
    # The lock is taken once something has to be changed.
    __cluster_lock: false
    __cluster_needs: etcd

- name: Query every etcd member for its status
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Query the member
      ansible.builtin.import_role:
        name: quorate.kubernetes.heal
        tasks_from: etcd_status

- name: Decide whether members are replaced
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Decide from the status of the members
      ansible.builtin.import_role:
        name: quorate.kubernetes.heal
        tasks_from: decide

- name: Create spares with the hook new_spare, if there are too few
  hosts: "{{ lookup('quorate.kubernetes.plan', 'healing.make_spares') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Take the run lock, and run the hook
      ansible.builtin.include_role:
        name: quorate.kubernetes.heal
        tasks_from: make_spares

- name: Decide again with the new spares
  hosts: "{{ 'localhost:all' if lookup('quorate.kubernetes.plan', 'healing.make_spares') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory, query the members, and decide
      ansible.builtin.include_role:
        name: quorate.kubernetes.heal
        tasks_from: decide_again

- name: Cancel the replacement of members that answer again
  hosts: "{{ lookup('quorate.kubernetes.plan', 'healing.ask_again') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Take the run lock, query the members again, and correct the record
      ansible.builtin.import_role:
        name: quorate.kubernetes.heal
        tasks_from: cancel

- name: Observe the hosts that take part
  # This play and the next ones have hosts only if a member is replaced.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'healing.take_part') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Observe the host
      ansible.builtin.import_role:
        name: quorate.kubernetes.heal
        tasks_from: observe

    - name: Plan the run from the state of the hosts
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: survey
      # One plan for all hosts.
      run_once: true

- name: Find the masters that match the inventory
  # Only their API servers are restarted with the new member. On the others a restart would also apply unrelated changes.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Load the CAs
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities
      # They are files of the control node.
      run_once: true

    - name: Plan the control plane
      ansible.builtin.import_role:
        name: quorate.kubernetes.masters
        tasks_from: plan

- name: Choose the spares
  hosts: "{{ lookup('quorate.kubernetes.plan', 'healing.take_part') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Choose a spare for each dead member
      ansible.builtin.import_role:
        name: quorate.kubernetes.heal
        tasks_from: choose_spares

- name: Install binaries and certificates on the spares
  hosts: "{{ lookup('quorate.kubernetes.plan', 'replacement.spares') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the spares
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: preflight

    - name: Load the CAs
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities
      # They are files of the control node.
      run_once: true

    - name: Fetch and verify the binaries
      ansible.builtin.import_role:
        name: quorate.kubernetes.artifacts
        tasks_from: fetch

    - name: Install the binaries
      ansible.builtin.import_role:
        name: quorate.kubernetes.artifacts
        tasks_from: install

    - name: Install missing packages, and accept connections from hosts and pods
      ansible.builtin.import_role:
        name: quorate.kubernetes.node
        tasks_from: system

    - name: Install the certificates
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: certificates

- name: Record the replacements before the first change
  hosts: "{{ lookup('quorate.kubernetes.plan', 'replacement.spares') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Record which spare replaces which member
      ansible.builtin.import_role:
        name: quorate.kubernetes.heal
        tasks_from: record

    - name: Store the records in the cluster
      quorate.kubernetes.step:
        run: _state/_records/_cluster_records_step.py
      # They belong to the cluster.
      run_once: true

- name: Send the record to the backup storage, if it is reachable
  hosts: "{{ lookup('quorate.kubernetes.plan', 'replacement.spares') if lookup('quorate.kubernetes.plan', 'cluster.with_remote') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the directory with the backup storage
      ansible.builtin.include_role:
        name: quorate.kubernetes.pki
        tasks_from: remote
      vars:
        __pki_remote_required: none
      # They are files of the control node.
      run_once: true

- name: Replace the dead members, one at a time
  hosts: "{{ lookup('quorate.kubernetes.plan', 'replacement.spares') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Plan etcd
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: plan

    # The first step removes the dead member, if the others keep their quorum.
    - name: Join the cluster
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: join
      vars:
        __etcd_heals: true

    - name: Install the snapshot timer
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: snapshot_timer

- name: Replace the dead members of the etcd for Events
  hosts: "{{ lookup('quorate.kubernetes.plan', 'replacement.join_events') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  vars: {__etcd_instance: events, __etcd_heals: true}
  tasks:
    - name: Join the cluster
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: join

- name: Let members with damaged data join again
  import_playbook: stages/rejoin.yml

- name: Record that the members have joined
  hosts: "{{ lookup('quorate.kubernetes.plan', 'rejoin.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Record the end of the attempt
      ansible.builtin.include_role:
        name: quorate.kubernetes.heal
        tasks_from: record_rejoin

- name: Restart the API servers with the new members, one at a time
  hosts: "{{ lookup('quorate.kubernetes.plan', 'replacement.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    # The earlier plan was made without the new member, so it has no restart of the API server.
    - name: Plan the control plane
      ansible.builtin.import_role:
        name: quorate.kubernetes.masters
        tasks_from: plan

    - name: Restart the API server
      ansible.builtin.import_role:
        name: quorate.kubernetes.masters
        tasks_from: restart_api_server
      # An interrupted run may have restarted it.
      when: "'kube-apiserver' in masters_plan.actions"

- name: Check that the run has completed its plan
  import_playbook: stages/verify.yml
  vars:
    __verify_needs_plan: false

- name: Report the replacements
  hosts: "{{ lookup('quorate.kubernetes.plan', 'replacement.spares') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Report what to change in the inventory
      ansible.builtin.import_role:
        name: quorate.kubernetes.heal
        tasks_from: report

- name: Release the run lock
  import_playbook: stages/unlock.yml
