---
# Writes a kubeconfig for a user beside the inventory: ansible-playbook quorate.kubernetes.kubeconfig -e pki_user=alice
# -e pki_user_namespace=shop -e pki_user_role=edit also gives the user rights in a namespace. -e pki_user_revoke=true revokes the user's files.
# Usual variables: pki_user, pki_user_groups, pki_user_namespace, pki_user_role, pki_user_days, pki_user_revoke
# Manual: docs/access.md#give-access-to-one-namespace
- name: Check the inventory, and read the records
  import_playbook: stages/begin.yml
  vars:
    # A file can be written while no master answers.
    __cluster_purpose: "{{ 'upkeep' if pki_user_revoke | default(false) | bool else 'use' }}"
    __cluster_playbook: {waits_for_lock: true}
    __cluster_needs: masters

- name: Find a master that can give the user rights
  import_playbook: stages/reachable_master.yml
  when: pki_user_namespace | default('') | length > 0

- name: Write the kubeconfig
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Give the user rights, and write the file
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: user
      when: not pki_user_revoke | bool
      # The file is on the control node, and any master can give the rights.
      run_once: true

    - name: Record the revocation
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: record_revocation
      when: pki_user_revoke | bool
      # One record for the cluster.
      run_once: true

- name: Revoke the kubeconfigs
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Add the revocation to the API servers
      ansible.builtin.import_role:
        name: quorate.kubernetes.masters
        tasks_from: authorization
      vars: {__masters_planned_bans: "{{ __pki_revocation.lines }}"}
      when: pki_user_revoke | bool

    - name: Confirm the revocation
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: confirm_revocation
      when: pki_user_revoke | bool
      # Any master can do it.
      run_once: true

- name: Release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __kubeconfig_revokes: "{{ pki_user_revoke | default(false) | bool }}"
    __unlock_done: "{{ ['API servers refuse each kubeconfig that ' ~ pki_user ~ ' has got so far.'] if __kubeconfig_revokes | bool else [] }}"
    __unlock_next: >-
      {{ ['delete the role bindings that you have made for ' ~ pki_user ~ ', before somebody else gets this name.']
      if __kubeconfig_revokes | bool else [] }}
