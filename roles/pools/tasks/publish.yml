---
# First, so that no token is valid before the admission policy is there.
- name: Apply the access rules of pools
  quorate.kubernetes.manifests:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    templates: ["{{ pools_access_template }}"]
    record: pool_access
    replace: true

- name: Publish the configuration for new machines
  quorate.kubernetes.step:
    run: _operations/_pools/_pool_definitions_step.py
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    certificate_days: "{{ pools_certificate_days }}"
    forget_after: "{{ pools_forget_after }}"
    flannel_prefix: "{{ __pools_flannel_prefix }}"
    hosts_have_left: "{{ __pools_hosts_have_left }}"
  register: __pools_published
