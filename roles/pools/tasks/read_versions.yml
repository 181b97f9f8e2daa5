---
- name: Read the versions of the nodes, for the preflight
  quorate.kubernetes.nodes_info:
    server: "{{ __pools_server }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
  register: __pools_before
  when: __pools_approver_runs and (ansible_limit is not defined or __pools_playbook.needs_all_hosts)
  # The run may have to repair the API.
  failed_when: false
