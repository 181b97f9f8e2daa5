---
- name: Check that a user is named
  ansible.builtin.assert:
    that: pki_user | length > 0
    fail_msg: "Nothing was written, because no user is named. Add -e pki_user=NAME"
    quiet: true

- name: Check that the kubeconfig of an administrator is not overwritten
  ansible.builtin.assert:
    that: pki_user not in (__pki_kubeconfigs | map(attribute='name')) and __pki_user_kubeconfig not in (__pki_kubeconfigs | map(attribute='path'))
    fail_msg: >-
      Nothing was written, because the name {{ pki_user }} is reserved for a kubeconfig that the playbook site writes. Choose another name for pki_user.
    quiet: true

- name: Write the kubeconfig of the user
  quorate.kubernetes.kubeconfig:
    path: "{{ __pki_user_kubeconfig }}"
    common_name: "{{ pki_user }}"
    organizations: "{{ pki_user_groups | quorate.kubernetes.as_declared('pki_user_groups') }}"
    namespace: "{{ pki_user_namespace }}"
    server: "{{ cluster_topology.api.endpoint }}"
    cluster_name: "{{ cluster_topology.label or cluster_topology.name }}"
    qualify_user: "{{ cluster_topology.label | length > 0 }}"
    days: "{{ pki_user_days }}"
    pki_directory: "{{ pki_directory }}"
    passphrase: "{{ pki_passphrase }}"
  register: pki_user_written

- name: Grant the user permissions in the namespace
  quorate.kubernetes.manifests:
    # Its API server may be down, so use the load balancer.
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ pki_directory }}"
    pki_passphrase: "{{ pki_passphrase }}"
    objects:
      - apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata:
          name: "quorate:{{ pki_user }}"
          namespace: "{{ pki_user_namespace }}"
        roleRef:
          apiGroup: rbac.authorization.k8s.io
          kind: ClusterRole
          name: "{{ pki_user_role }}"
        subjects:
          - apiGroup: rbac.authorization.k8s.io
            kind: User
            name: "{{ pki_user }}"
  # The host of this task may be unreachable.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  when: pki_user_namespace | length > 0

- name: Summarize the run
  quorate.kubernetes.summary:
    next:
      - >-
        {{ pki_user_written.path }} is valid until {{ pki_user_written.not_after }}. Send it over a safe channel. To withdraw the access, delete the
        role bindings of {{ pki_user }}.
      - "{{ __pki_permissions if pki_user_namespace else __pki_no_permissions }}"
  vars:
    __pki_permissions: >-
      See what the role {{ pki_user_role }} allows:
      kubectl --kubeconfig {{ pki_user_written.path | quote }} auth can-i --list --namespace {{ pki_user_namespace | quote }}
    __pki_no_permissions: This run has granted no permissions. Bind a role to the user or one of their groups, or add -e pki_user_namespace=NAME
