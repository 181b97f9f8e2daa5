---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to send the logs of hosts and pods to an OTLP or syslog endpoint
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Runs the OpenTelemetry Collector on each host where C(node_logs) is true.
      - Defines the unit C(log-shipper). The role workers starts it on nodes, and the stage etcd on hosts that only run etcd.
      - Needs the facts C(cluster_topology) and C(host_observation).
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      log_shipper_endpoint:
        description:
          - Where logs are sent. Required with C(node_logs).
          - C(http://HOST:PORT) or C(https://HOST:PORT) for OTLP. C(syslog+tls://HOST:PORT) or C(syslog+tcp://HOST:PORT) for syslog.
        type: str
        default: ''
      log_shipper_headers:
        description:
          - HTTP headers for OTLP, such as C(Authorization). They are kept secret.
        type: dict
        default: {}
        no_log: true
      log_shipper_tls:
        description:
          - TLS settings of the connection, as the OpenTelemetry Collector names them. They are kept secret.
          - C(ca_pem) is the CA of the endpoint, C(cert_pem) and C(key_pem) are a client certificate. By default the CAs of the operating system are trusted.
        type: dict
        default: {}
        no_log: true
      log_shipper_queue_size:
        description:
          - Bytes of logs that wait on the disk of a host while the endpoint is unreachable.
          - If the queue is full, the shipper stops reading, and later continues where it stopped.
        type: int
        default: 1073741824
      log_shipper_config:
        description:
          - Configuration of the OpenTelemetry Collector, merged over that of the collection. Set a value to null to remove it.
          - It appears in diffs, so it must not contain secrets.
        type: dict
        default: {}
      log_shipper_unit_template:
        description:
          - Template of the unit. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: log-shipper.service.j2
