---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to let Prometheus read the metrics of all components
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Runs a proxy on each host where C(node_metrics) is true. It lets clients with a certificate of the group C(system:monitoring) read metrics.
      - Defines the unit C(metrics-proxy). The role workers starts it on nodes, and the stage etcd on hosts that only run etcd.
      - Needs the facts C(cluster_topology) and C(host_observation), and the certificates of the role pki.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      monitoring_proxy_unit_template:
        description:
          - Template of the unit of the metrics proxy.
        type: str
        default: metrics-proxy.service.j2
      monitoring_proxy_config_template:
        description:
          - Template of the configuration of the metrics proxy. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: metrics-proxy.cfg.j2
      monitoring_host_metrics_unit_template:
        description:
          - Template of the unit that writes metrics of certificates, components and snapshots.
        type: str
        default: host-metrics.service.j2
      monitoring_directory:
        description:
          - Directory on the control node for the files of the playbook monitoring. By default C(monitoring) in the cluster directory.
        type: path
      monitoring_alertmanager_urls:
        description:
          - URLs of the Alertmanagers to which C(prometheus.yml) sends alerts, such as C(http://localhost:9093).
        type: list
        elements: str
        default: []
      monitoring_label_scheme:
        description:
          - Which labels the series get. The rules and dashboards of kube-prometheus-stack need V(kube-prometheus).
          - It renames the job C(cadvisor) to C(kubelet) and C(kube-apiserver) to C(apiserver), and adds the labels C(metrics_path) and C(node).
        type: str
        choices: [quorate, kube-prometheus]
        default: quorate
      monitoring_certificate_days:
        description:
          - Days that the client certificate of Prometheus is valid, but never longer than its CA. Only C(rotate_ca) revokes it.
        type: int
        default: 3650
      monitoring_runbook_url:
        description:
          - Where the readers of an alert find the page C(docs/alerts.md), such as its URL in your copy of the repository.
          - The annotation C(runbook_url) of each alert is this value, C(#) and the name of the alert. By default the path in the installed collection.
        type: str
        default: ansible_collections/quorate/kubernetes/docs/alerts.md
      monitoring_pki_directory:
        description:
          - PKI directory on the control node. Its CA signs the Prometheus client certificate. By default that of the role pki.
        type: path
      monitoring_pki_passphrase:
        description:
          - Passphrase of the keys in O(monitoring_pki_directory).
        type: str
        no_log: true
