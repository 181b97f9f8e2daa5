---
- name: Check that hosts give access to their metrics
  ansible.builtin.assert:
    that: cluster_topology.hosts.values() | map(attribute='kinds') | flatten | select('equalto', 'node_metrics') | list | length > 0
    fail_msg: "Nothing was written, because no host gives access to its metrics. Set node_metrics: true in group_vars/all.yml, and run site"
    quiet: true

- name: Create the directory
  ansible.builtin.file:
    path: "{{ monitoring_directory }}"
    state: directory
    mode: "0700"

- name: Write the client certificate of Prometheus, as a kubeconfig
  quorate.kubernetes.kubeconfig:
    path: "{{ __monitoring_kubeconfig }}"
    key_copies: ["{{ monitoring_directory }}/client.key"]
    common_name: monitoring
    organizations: [system:monitoring]
    server: "{{ cluster_topology.api.endpoint }}"
    cluster_name: "{{ cluster_topology.name }}"
    days: "{{ monitoring_certificate_days }}"
    pki_directory: "{{ monitoring_pki_directory }}"
    passphrase: "{{ monitoring_pki_passphrase }}"
  register: __monitoring_certificate

- name: Write the certificate and key files for Prometheus
  ansible.builtin.copy:
    content: "{{ __monitoring_credentials[item] }}"
    dest: "{{ monitoring_directory }}/{{ item }}"
    mode: "0600"
  loop: [ca.crt, client.crt, client.key]
  # In check mode the kubeconfig may not exist yet.
  when: __monitoring_kubeconfig is file
  no_log: true

- name: Write the configuration, rules and dashboard
  ansible.builtin.copy:
    content: "{{ __monitoring_files[item] }}"
    dest: "{{ monitoring_directory }}/{{ item }}"
    mode: "0644"
  loop: [prometheus.yml, rules.yml, dashboard.json, operator.yml]

- name: Summarize the run
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    done:
      - The files for Prometheus and Grafana {{ 'would be' if ansible_check_mode else 'are' }} in {{ monitoring_directory }}.
      - The client certificate {{ 'is valid until ' ~ __monitoring_certificate.not_after if __monitoring_certificate.not_after else 'would be new' }}.
  run_once: true
