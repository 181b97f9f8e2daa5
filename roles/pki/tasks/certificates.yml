---
- name: Install the certificates of the host
  quorate.kubernetes.from_definition:
    part: certificates
    module: certificates
  register: __pki_installed
