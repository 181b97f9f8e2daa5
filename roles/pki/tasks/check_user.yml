---
- name: Check that a user is named
  ansible.builtin.assert:
    that: pki_user | length > 0
    fail_msg: |-
      Nothing was written, because no user is named. Usage:
        -e pki_user=NAME              the user of the kubeconfig
        -e pki_user_namespace=NAME    where they get the role {{ pki_user_role }}
        -e pki_user_groups=NAME,NAME  their groups
        -e pki_user_revoke=true       revokes their kubeconfigs instead
      This example previews a kubeconfig:
        {{ 'kubeconfig' | quorate.kubernetes.call('_common/_command.py:format_playbook', '-e pki_user=anna -e pki_user_namespace=default --check') }}
    quiet: true

- name: Check that the kubeconfig of an administrator is not overwritten
  ansible.builtin.assert:
    that: pki_user not in (__pki_kubeconfigs | map(attribute='name')) and __pki_user_kubeconfig not in (__pki_kubeconfigs | map(attribute='path'))
    fail_msg: >-
      Nothing was written, because the name {{ pki_user }} is reserved for a kubeconfig that the playbook site writes. Choose another name for pki_user.
    quiet: true

- name: Check that the kubeconfig could be revoked
  ansible.builtin.assert:
    that: "'system:masters' not in pki_user_groups | quorate.kubernetes.as_declared('pki_user_groups')"
    fail_msg: >-
      Nothing was written, because API servers never refuse the group system:masters, so its kubeconfigs cannot be revoked.
      For an administrator, use -e pki_user_groups=quorate:admins
    quiet: true

- name: Check that no group would exempt the kubeconfig from a revocation
  ansible.builtin.assert:
    that: pki_user_groups | quorate.kubernetes.as_declared('pki_user_groups') | select('match', 'quorate:issued-after:') | list == []
    fail_msg: >-
      Nothing was written, because pki_user_groups has a group that begins with quorate:issued-after:, which could keep a revocation from working.
      Leave it out. The playbook adds the right one.
    quiet: true

- name: Check that no component has the name of the user
  ansible.builtin.assert:
    that: pki_user not in __pki_component_users
    fail_msg: "Nothing was written, because a component of the cluster logs in as {{ pki_user }}. Choose another name for pki_user."
    quiet: true
  vars:
    __pki_component_users: >-
      {{ __pki_own_certificates | selectattr('authority', '==', 'kubernetes') | selectattr('usages', 'contains', 'client') | map(attribute='common_name') }}
