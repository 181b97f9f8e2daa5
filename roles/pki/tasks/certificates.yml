---
# Besides Ansible, _one_pass.py and _stand_in.py read this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

- name: Install the certificates of the host
  quorate.kubernetes.certificates:
    certificates: "{{ __pki_own_certificates | map('combine', __pki_defaults) }}"
    trust: "{{ __pki_kinds | select('in', __pki_trust) | map('extract', __pki_trust) | flatten(levels=1) | unique }}"
    retired: "{{ __pki_paths }}"
    pki_directory: "{{ pki_directory }}"
    passphrase: "{{ pki_passphrase }}"
    # The last check of a run asks only whether the host has them. A renewal would be due again at once.
    renew: "{{ [] if __cluster_phase is defined and __cluster_phase == 'verify' else __pki_renew }}"
    renew_only: "{{ __pki_renew_only }}"
    renew_before_days: "{{ 0 if __cluster_phase is defined and __cluster_phase == 'verify' else pki_renew_before_days }}"
  register: __pki_installed
