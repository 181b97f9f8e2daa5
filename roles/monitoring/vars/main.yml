---
__monitoring_self: "{{ cluster_topology.hosts[inventory_hostname] }}"

# Metrics that the components of this host serve on the loopback address, as URL by component.
__monitoring_local_metrics: >-
  {{ __monitoring_self.kinds | quorate.kubernetes.local_metrics(balanced=cluster_topology.api.balanced, moved=__monitoring_self.expects.moved_metrics) }}

monitoring_components: "{{ __monitoring_components if 'node_metrics' in __monitoring_self.kinds else __monitoring_former_components }}"

__monitoring_former_components:
  - {name: metrics-proxy, state: absent}

__monitoring_components:
  - name: metrics-proxy
    unit_template: "{{ monitoring_proxy_unit_template }}"
    user: haproxy
    directories:
      - path: /etc/kubernetes/metrics-proxy
    # The role workers uses this definition too, so lookups cannot rely on the folder files of the role of the task.
    files:
      - path: /etc/kubernetes/metrics-proxy/haproxy.cfg
        template: "{{ monitoring_proxy_config_template }}"
        mode: "0600"
        owner: haproxy
        reload: true
      - path: /etc/systemd/system/metrics-proxy-certificate.path
        content: "{{ lookup('ansible.builtin.file', '../monitoring/files/metrics-proxy-certificate.path') }}\n"
      - path: /etc/systemd/system/metrics-proxy-certificate.service
        content: "{{ lookup('ansible.builtin.file', '../monitoring/files/metrics-proxy-certificate.service') }}\n"
      - path: /etc/systemd/system/host-metrics.timer
        content: "{{ lookup('ansible.builtin.file', '../monitoring/files/host-metrics.timer') }}\n"
      - path: /etc/systemd/system/host-metrics.service
        template: "{{ monitoring_host_metrics_unit_template }}"
      - path: /usr/local/lib/quorate/host_metrics.py
        content: "{{ lookup('ansible.builtin.file', '../monitoring/files/host_metrics.py') }}\n"
    watch:
      - /etc/kubernetes/pki/ca-chain.crt

# The observed path, or the one of the package.
__monitoring_program: "{{ ansible_facts.host_observation.commands.haproxy | default('/usr/sbin/haproxy', true) }}"

# For TLS 1.2. All suites of TLS 1.3 are secure.
__monitoring_ciphers:
  - ECDHE-ECDSA-AES128-GCM-SHA256
  - ECDHE-RSA-AES128-GCM-SHA256
  - ECDHE-ECDSA-AES256-GCM-SHA384
  - ECDHE-RSA-AES256-GCM-SHA384
  - ECDHE-ECDSA-CHACHA20-POLY1305
  - ECDHE-RSA-CHACHA20-POLY1305

# On the control node. The kubeconfig has the certificate and key of Prometheus, and the CAs that it trusts.
__monitoring_kubeconfig: "{{ monitoring_directory }}/monitoring.kubeconfig"
__monitoring_user: "{{ lookup('ansible.builtin.file', __monitoring_kubeconfig) | from_yaml }}"
__monitoring_rules_text: "{{ lookup('ansible.builtin.file', 'rules.yml') | replace('docs/alerts.md#', monitoring_runbook_url ~ '#') }}"
__monitoring_rules: "{{ __monitoring_rules_text | from_yaml }}"
__monitoring_credentials:
  ca.crt: "{{ __monitoring_user.clusters[0].cluster['certificate-authority-data'] | b64decode }}"
  client.crt: "{{ __monitoring_user.users[0].user['client-certificate-data'] | b64decode }}"
  client.key: "{{ __monitoring_user.users[0].user['client-key-data'] | b64decode }}"
__monitoring_alertmanagers: "{{ monitoring_alertmanager_urls | quorate.kubernetes.as_declared('monitoring_alertmanager_urls') }}"
__monitoring_config: "{{ cluster_topology | quorate.kubernetes.prometheus_config(labels=monitoring_label_scheme, alertmanagers=__monitoring_alertmanagers) }}"
__monitoring_files:
  prometheus.yml: "{{ __monitoring_config | to_nice_yaml(indent=2, sort_keys=false) }}"
  rules.yml: "{{ __monitoring_rules_text }}\n"
  dashboard.json: "{{ lookup('ansible.builtin.file', 'dashboard.json') }}\n"
  operator.yml: "{{ __monitoring_operator_objects | to_nice_yaml(indent=2, sort_keys=false) }}"
__monitoring_operator_objects:
  apiVersion: v1
  kind: List
  items: "{{ cluster_topology | quorate.kubernetes.prometheus_objects(__monitoring_rules, labels=monitoring_label_scheme) }}"
