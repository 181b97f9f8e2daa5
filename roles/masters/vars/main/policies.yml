---
__masters_authentication_config:
  apiVersion: apiserver.config.k8s.io/v1
  kind: AuthenticationConfiguration
  anonymous:
    enabled: true
    conditions:
      - path: /livez
      - path: /readyz
      - path: /healthz

__masters_admission_plugins: [NodeRestriction, DenyServiceExternalIPs, EventRateLimit]

__masters_admission_plugin_config:
  PodSecurity:
    apiVersion: pod-security.admission.config.k8s.io/v1
    kind: PodSecurityConfiguration
    defaults:
      enforce: "{{ masters_pod_security_level }}"
      audit: restricted
      warn: restricted
    exemptions:
      namespaces: "{{ masters_pod_security_exempt_namespaces | quorate.kubernetes.as_list | unique }}"
  EventRateLimit:
    apiVersion: eventratelimit.admission.k8s.io/v1alpha1
    kind: Configuration
    # One limit for each user, so a program that floods the API loses only its own events. Kubelets and the scheduler send at most
    # 50 events a second and bursts of 100, so the number of nodes does not matter.
    limits:
      - type: User
        qps: 50
        burst: 500

__masters_admission_config:
  apiVersion: apiserver.config.k8s.io/v1
  kind: AdmissionConfiguration
  plugins: "{{ __masters_admission_settings | dict2items(key_name='name', value_name='configuration') }}"
__masters_admission_settings: >-
  {{ __masters_admission_plugin_config
  | quorate.kubernetes.merge_settings(masters_admission_config | quorate.kubernetes.as_declared('masters_admission_config')) }}

# Node and RBAC. Before them comes a webhook that denies banned hosts.
__masters_authorization: >-
  {{ __masters_expelled | quorate.kubernetes.authorization_config(unreachable=__masters_unreachable_path, pool_names=__masters_pool_names) }}
__masters_pool_names: >-
  {{ query('quorate.kubernetes.expelled_hosts', masters_pki_directory, files=__masters_other_files, pool_names=true) | first }}
__masters_expelled: "{{ lookup('quorate.kubernetes.expelled_hosts', masters_pki_directory, files=__masters_other_files, planned=__masters_planned_bans) }}"
__masters_other_files: "{{ __masters_read.results | default([]) | selectattr('content', 'defined') | map(attribute='content') | map('b64decode') | list }}"

# The comments are the copy of expelled_hosts.txt that each master keeps. They say until when a later run has to keep a denial.
__masters_authorization_path: /etc/kubernetes/kube-apiserver/authorization.yaml
__masters_authorization_file: |-
  {% for line in __masters_expelled.values() %}
  # {{ line }}
  {% endfor %}
  {% for names in __masters_pool_names %}
  # Exempt pool: {{ names }}
  {% endfor %}
  {{ __masters_authorization | to_nice_yaml(indent=2) }}

# The webhook needs a kubeconfig, but it is never called. Port 1 is closed.
__masters_unreachable_path: /etc/kubernetes/kube-apiserver/unreachable.kubeconfig
__masters_unreachable:
  apiVersion: v1
  kind: Config
  clusters:
    - name: unreachable
      cluster: {server: "https://127.0.0.1:1"}
  contexts:
    - name: unreachable
      context: {cluster: unreachable}
  current-context: unreachable

# Log metadata only, because request and response bodies contain Secrets and tokens.
__masters_audit_policy:
  apiVersion: audit.k8s.io/v1
  kind: Policy
  omitStages:
    - RequestReceived
  rules: "{{ (__masters_pool_audit_rules if cluster_topology.pools else []) + __masters_audit_rules }}"
__masters_audit_rules:
  - level: None
    nonResourceURLs: ["/livez*", "/readyz*", "/healthz*", "/version"]
  - level: None
    users: ["system:kube-controller-manager", "system:kube-scheduler"]
    verbs: [get, list, watch, update]
    resources:
      - group: coordination.k8s.io
        resources: [leases]
  - level: None
    userGroups: ["system:nodes"]
    verbs: [get, update, patch]
    resources:
      - group: coordination.k8s.io
        resources: [leases]
      - group: ""
        resources: [nodes/status]
  - level: None
    userGroups: ["quorate:kube-proxies"]
    verbs: [get, list, watch]
    # Only what kube-proxy reads. Other requests show that its certificate was stolen.
    resources:
      - group: ""
        resources: [nodes, services]
      - group: discovery.k8s.io
        resources: [endpointslices]
      - group: networking.k8s.io
        resources: [servicecidrs]
  - level: Metadata

__masters_encryption_config:
  apiVersion: apiserver.config.k8s.io/v1
  kind: EncryptionConfiguration
  resources: "{{ __masters_encrypted | quorate.kubernetes.call('_define/_encryption_config.py:list_resources', providers=__masters_encryption_providers) }}"
__masters_encrypted: "{{ masters_encrypted_resources | quorate.kubernetes.as_list if masters_encryption | bool and __masters_may_encrypt else [] }}"
# After a rollback of an adoption, the API server of kubeadm has to read all Secrets.
__masters_may_encrypt: "{{ __masters_ends_adoption or 'needs_plain_secrets' not in ansible_facts.host_observation }}"
__masters_encryption_providers:
  - secretbox:
      keys: "{{ lookup('quorate.kubernetes.pki_secret', 'encryption_keys', **__masters_store) }}"
  - identity: {}
