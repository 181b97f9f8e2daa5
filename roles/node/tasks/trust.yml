---
- name: Change the CAs that the host trusts
  quorate.kubernetes.trust_store:
    cas: "{{ node_trusted_cas | quorate.kubernetes.call('_define/_trust.py:name_files') }}"
