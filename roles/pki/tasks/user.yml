---
- name: Check the user
  ansible.builtin.import_tasks: check_user.yml

# First, so that no file is written for a role that does not exist.
- name: Give the user the role
  quorate.kubernetes.user_binding:
    # Its API server may be down, so use the load balancer.
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ pki_directory }}"
    pki_passphrase: "{{ pki_passphrase }}"
    user: "{{ pki_user }}"
    role: "{{ pki_user_role }}"
    namespace: "{{ pki_user_namespace }}"
  # The host of this task may be unreachable.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  when: pki_user_namespace | length > 0

- name: Write the kubeconfig of the user
  quorate.kubernetes.kubeconfig:
    path: "{{ __pki_user_kubeconfig }}"
    common_name: "{{ pki_user }}"
    organizations: "{{ pki_user_groups | quorate.kubernetes.as_declared('pki_user_groups') }}"
    namespace: "{{ pki_user_namespace if pki_user_namespace != '*' else '' }}"
    server: "{{ cluster_topology.api.endpoint }}"
    cluster_name: "{{ cluster_topology.label or cluster_topology.name }}"
    qualify_user: "{{ cluster_topology.label | length > 0 }}"
    days: "{{ pki_user_days }}"
    pki_directory: "{{ pki_directory }}"
    passphrase: "{{ pki_passphrase }}"
  register: pki_user_written

- name: Record the kubeconfig for the playbook history
  quorate.kubernetes.step:
    run: _state/_records/_access_record_step.py
    state: issued
    user: "{{ pki_user }}"
    path: "{{ pki_user_written.path }}"
    pki_directory: "{{ pki_directory }}"
  when: pki_user_written is changed  # noqa: no-handler

- name: Note what to do with the file
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    state: noted
    next:
      - >-
        {{ pki_user_written.path }} is valid until {{ pki_user_written.not_after }}. Send it over a safe channel.
        To withdraw the access, run this playbook with -e pki_user={{ pki_user }} -e pki_user_revoke=true
      - "{{ __pki_permissions if pki_user_namespace else __pki_no_permissions }}"
  run_once: true
  vars:
    __pki_permissions: >-
      See what the role {{ pki_user_role }} allows: kubectl --kubeconfig {{ pki_user_written.path | quote }} auth can-i --list
    __pki_no_permissions: This run has granted no permissions. Bind a role to the user or one of their groups, or add -e pki_user_namespace=NAME
