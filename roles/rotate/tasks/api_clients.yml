---
- name: Find pods that trust only the old CA
  quorate.kubernetes.api_clients_info:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ rotate_pki_directory }}"
    pki_passphrase: "{{ rotate_pki_passphrase }}"
  register: rotate_clients
  when: rotate_stage.next.kubernetes | default('') == 'drop'

- name: Stop if pods trust only the old CA
  ansible.builtin.assert:
    that: rotate_ignore_outdated_clients | bool or rotate_clients.workloads | length == 0
    fail_msg: |-
      The old CA was not dropped, because pods have started before they were given the new one:
      {{ rotate_clients.workloads | join(', ') }}
      Those that use the Kubernetes API would lose access to it. Restart them, for example with 'kubectl rollout restart', and run this playbook again.
      If no other pod uses the API, add -e rotate_ignore_outdated_clients=true
    quiet: true
  when: rotate_clients is not skipped
