---
- name: Install the certificates of the host
  quorate.kubernetes.certificates:
    certificates: "{{ __pki_own_certificates | map('combine', __pki_defaults) }}"
    trust: "{{ __pki_kinds | select('in', __pki_trust) | map('extract', __pki_trust) | flatten(levels=1) | unique }}"
    retired: "{{ __pki_paths }}"
    pki_directory: "{{ pki_directory }}"
    passphrase: "{{ pki_passphrase }}"
    renew: "{{ __pki_renew }}"
    # The playbook renew_certificates sets it.
    renew_only: "{{ __pki_renew_only | default(false) }}"
    renew_before_days: "{{ pki_renew_before_days }}"
