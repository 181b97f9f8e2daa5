---
__log_shipper_self: "{{ cluster_topology.hosts[inventory_hostname] }}"

log_shipper_components: "{{ __log_shipper_components if 'node_logs' in __log_shipper_self.kinds else __log_shipper_former_components }}"

# Another service with this name stays.
__log_shipper_former_components: >-
  {{ [{'name': 'log-shipper', 'state': 'absent'}] if 'log-shipper' in ansible_facts.host_observation.components else [] }}

__log_shipper_components:
  - name: log-shipper
    unit_template: "{{ log_shipper_unit_template }}"
    user: log-shipper
    directories:
      - path: /etc/kubernetes/log-shipper
    files: >-
      {{ __log_shipper_files + node_trusted_cas | default([]) | quorate.kubernetes.call('_define/_trust.py:list_inputs', '/etc/kubernetes/log-shipper') }}
    ready:
      url: http://127.0.0.1:8888/metrics

__log_shipper_files:
  - path: /etc/kubernetes/log-shipper/config.yaml
    content: "{{ __log_shipper_config | quorate.kubernetes.merge_settings(log_shipper_config) | to_nice_yaml(indent=2) }}"
    mode: "0600"
    owner: log-shipper
  # The collector merges it with the file above.
  - path: /etc/kubernetes/log-shipper/secrets.yaml
    # The collector would replace ${NAME}.
    secret: "{{ __log_shipper_secrets | to_nice_yaml(indent=2) | replace('$', '$$') }}"
    mode: "0600"
    owner: log-shipper

__log_shipper_audit_directory: "{{ masters_audit_directory | default('/var/log/kubernetes/kube-apiserver') }}"

__log_shipper_sources: "{{ ['journald'] + ['node', 'master'] | select('in', __log_shipper_self.kinds) | map('extract', __log_shipper_file_logs) | list }}"
__log_shipper_file_logs: {node: file_log/pods, master: file_log/audit}

__log_shipper_config:
  extensions:
    # Keeps the position in each log, and the queue.
    file_storage:
      directory: /var/lib/quorate/logs
      # A power failure may damage the file. The shipper then starts with a new one, and sends again what is still on the host.
      recreate: true
      compaction:
        directory: /var/lib/quorate/logs
        on_rebound: true
        cleanup_on_start: true
  receivers: "{{ __log_shipper_receivers | dict2items | selectattr('key', 'in', __log_shipper_sources) | items2dict }}"
  exporters: "{{ {__log_shipper_exporter: __log_shipper_exporters[__log_shipper_exporter]} }}"
  service:
    extensions: [file_storage]
    pipelines:
      logs:
        receivers: "{{ __log_shipper_sources }}"
        exporters: ["{{ __log_shipper_exporter }}"]

__log_shipper_resource:
  k8s.cluster.name: "{{ cluster_topology.label or cluster_topology.name }}"
  k8s.node.name: "{{ __log_shipper_self.name }}"

# While the queue is full, a receiver waits and reads nothing.
__log_shipper_receiver_retry:
  enabled: true
  max_elapsed_time: 0

__log_shipper_receivers:
  journald:
    start_at: beginning
    storage: file_storage
    retry_on_failure: "{{ __log_shipper_receiver_retry }}"
    resource: "{{ __log_shipper_resource }}"
    priority: debug
    # Otherwise journalctl leaves out messages of more than 4 KiB.
    all: true
    convert_message_bytes: true
    convert_to_semantic_conventions: "{{ not __log_shipper_syslog }}"
    operators: "{{ __log_shipper_syslog_operators.journald if __log_shipper_syslog else [] }}"
  file_log/pods:
    # The second pattern is the last file that kubelet has rotated. It compresses older ones.
    include: ["/var/log/pods/*/*/*.log", "/var/log/pods/*/*/*.log.????????-??????"]
    include_file_path: true
    start_at: beginning
    storage: file_storage
    retry_on_failure: "{{ __log_shipper_receiver_retry }}"
    resource: "{{ __log_shipper_resource }}"
    operators: "{{ [{'type': 'container'}] + (__log_shipper_syslog_operators['file_log/pods'] if __log_shipper_syslog else []) }}"
  file_log/audit:
    include: ["{{ __log_shipper_audit_directory }}/audit*.log"]
    start_at: beginning
    storage: file_storage
    retry_on_failure: "{{ __log_shipper_receiver_retry }}"
    resource: "{{ __log_shipper_resource }}"
    operators: "{{ __log_shipper_syslog_operators['file_log/audit'] if __log_shipper_syslog else [__log_shipper_audit_parser] }}"

__log_shipper_audit_parser:
  type: json_parser
  parse_to: body
  timestamp:
    parse_from: body.stageTimestamp
    layout_type: gotime
    layout: "2006-01-02T15:04:05.999999Z07:00"

__log_shipper_syslog: "{{ log_shipper_endpoint.startswith('syslog') }}"
__log_shipper_exporter: "{{ 'syslog' if __log_shipper_syslog else 'otlp_http' }}"

__log_shipper_queue: "{{ {'enabled': true, 'storage': 'file_storage', 'sizer': 'bytes', 'queue_size': log_shipper_queue_size | int} }}"

__log_shipper_exporters:
  otlp_http:
    endpoint: "{{ log_shipper_endpoint }}"
    retry_on_failure: {max_elapsed_time: 0}
    sending_queue: "{{ __log_shipper_queue }}"
  syslog:
    endpoint: "{{ log_shipper_endpoint | urlsplit('hostname') }}"
    port: "{{ log_shipper_endpoint | urlsplit('port') }}"
    tls: {insecure: "{{ log_shipper_endpoint.startswith('syslog+tcp') }}"}
    # So a message may have several lines.
    enable_octet_counting: true
    retry_on_failure: {max_elapsed_time: 0}
    sending_queue: "{{ __log_shipper_queue }}"

__log_shipper_secrets:
  exporters: >-
    {{ {__log_shipper_exporter: {'tls': log_shipper_tls | quorate.kubernetes.as_mapping}
    | combine({} if __log_shipper_syslog else {'headers': log_shipper_headers | quorate.kubernetes.as_mapping})} }}

# The syslog exporter takes the parts of a message from these attributes.
__log_shipper_syslog_operators:
  journald:
    - {type: add, field: attributes.message, value: EXPR(body.MESSAGE)}
    - {type: add, field: attributes.hostname, value: "{{ __log_shipper_self.name }}"}
    - {type: add, field: attributes.appname, value: 'EXPR(body.SYSLOG_IDENTIFIER ?? "-")'}
    - {type: add, field: attributes.proc_id, value: 'EXPR(body._PID ?? "-")'}
    - {type: add, field: attributes.priority, value: 'EXPR(int(body.SYSLOG_FACILITY ?? "1") * 8 + int(body.PRIORITY ?? "6"))'}
  file_log/pods:
    - {type: add, field: attributes.message, value: EXPR(body)}
    - {type: add, field: attributes.hostname, value: "{{ __log_shipper_self.name }}"}
    - {type: add, field: attributes.appname, value: 'EXPR(resource["k8s.container.name"])'}
    - {type: add, field: attributes.priority, value: 14} # user.info
    - type: add
      field: attributes.structured_data
      # RFC 5612 reserves this number for names that are not registered.
      value: 'EXPR({"kubernetes@32473": {"namespace": resource["k8s.namespace.name"], "pod": resource["k8s.pod.name"]}})'
  file_log/audit:
    - {type: add, field: attributes.message, value: EXPR(body)}
    - {type: add, field: attributes.hostname, value: "{{ __log_shipper_self.name }}"}
    - {type: add, field: attributes.appname, value: kube-apiserver}
    - {type: add, field: attributes.priority, value: 110} # the facility for audits, info
