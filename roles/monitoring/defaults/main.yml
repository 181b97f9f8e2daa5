---
# Template of the unit of the metrics proxy.
monitoring_proxy_unit_template: metrics-proxy.service.j2

# Template of its configuration.
monitoring_proxy_config_template: metrics-proxy.cfg.j2

# Template of the unit that writes metrics of certificates, components and snapshots.
monitoring_host_metrics_unit_template: host-metrics.service.j2

# Directory on the control node for the files of the playbook monitoring. By default in the cluster directory.
monitoring_directory: "{{ cluster_topology.directory }}/monitoring"

# URLs of the Alertmanagers in prometheus.yml.
monitoring_alertmanager_urls: []

# Which labels the series get: quorate, or kube-prometheus for the rules and dashboards of kube-prometheus-stack.
monitoring_label_scheme: quorate

# Days that the client certificate of Prometheus is valid, but never longer than its CA.
monitoring_certificate_days: 3650

# Where the readers of an alert find the page docs/alerts.md, such as its URL in your copy of the repository.
monitoring_runbook_url: ansible_collections/quorate/kubernetes/docs/alerts.md

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
monitoring_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
monitoring_pki_passphrase: "{{ pki_passphrase | default('') }}"
