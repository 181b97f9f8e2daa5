---
__masters_self: "{{ cluster_topology.hosts[inventory_hostname] }}"
__masters_others: "{{ cluster_topology.api.servers | dict2items | rejectattr('key', 'equalto', inventory_hostname) | items2dict }}"
__masters_local: "https://127.0.0.1:{{ cluster_topology.api.port }}"

__masters_api_server_runs: "{{ (ansible_facts.host_observation.components['kube-apiserver'] | default({})).get('unit', {}).get('active') == 'active' }}"

# Whether the run stops an API server that the cluster may need. See ask_own_api_server.yml.
__masters_interrupts_api: >-
  {{ 'restart' in __masters_serving | select('in', masters_plan.actions) | map('extract', masters_plan.actions)
  and not __masters_own.servers.own | default('') }}

# Masters whose API servers a real run has started or restarted before it comes to this one. Check mode has not.
__masters_previewed: "{{ __masters_started + lookup('quorate.kubernetes.plan', 'run.earlier_hosts') if ansible_check_mode else [] }}"
__masters_started: "{{ __masters_changed | selectattr('value.control_plane.kube-apiserver', 'equalto', 'start') | map(attribute='key') | list }}"
__masters_changed: "{{ lookup('quorate.kubernetes.plan', 'changes.hosts') | dict2items | selectattr('value.control_plane.kube-apiserver', 'defined') | list }}"

__masters_starting_members: "{{ lookup('quorate.kubernetes.plan', 'changes.start_etcd') + lookup('quorate.kubernetes.plan', 'changes.start_events') }}"

__masters_store:
  pki_directory: "{{ masters_pki_directory }}"
  passphrase: "{{ masters_pki_passphrase }}"

__masters_signing_key: "{{ lookup('quorate.kubernetes.pki_secret', 'service_account_key', **__masters_store) }}"
__masters_public_keys: "{{ ansible_facts.pki_authorities.service_account.trusted }}"

__masters_controller_manager_kubeconfig: >-
  {{ __masters_local | quorate.kubernetes.kubeconfig(user='system:kube-controller-manager', directory='/etc/kubernetes/kube-controller-manager') }}

__masters_scheduler_kubeconfig: >-
  {{ __masters_local | quorate.kubernetes.kubeconfig(user='system:kube-scheduler', directory='/etc/kubernetes/kube-scheduler') }}

__masters_definition:
  components: "{{ __masters_components }}"

# The load balancer starts before the API server uses it, and is removed after the API server has stopped using it.
__masters_components: >-
  {{ (__masters_etcd_balancer + __masters_kubernetes_components if 'etcd_balancer' in __masters_self.kinds
  else __masters_kubernetes_components + __masters_former_etcd_balancer) + __masters_pool_components }}

# The API of this master is down without either.
__masters_serving: [etcd-load-balancer, kube-apiserver]

__masters_kubernetes_components:
  - name: kube-apiserver
    unit_template: "{{ masters_api_server_unit_template }}"
    user: kube-apiserver
    directories:
      - path: /etc/kubernetes/kube-apiserver
        mode: "0700"
        owner: kube-apiserver
      - path: "{{ masters_audit_directory }}"
        mode: "0700"
        owner: kube-apiserver
    files: >-
      {{ __masters_api_server_files + __masters_loopback_files + (__masters_pool_api_server_files if cluster_topology.pools else [])
      + (__masters_member_files if 'etcd_balancer' in __masters_self.kinds else []) }}
    watch:
      - /etc/kubernetes/pki/etcd-ca.crt
      # It reloads this one. But its client certificate for kubelets is read again only after five minutes.
      - /etc/kubernetes/pki/ca.crt
    ready:
      url: "{{ __masters_local }}/readyz"
      ca: /etc/kubernetes/pki/ca.crt
      timeout: "{{ masters_ready_timeout }}"

  - name: kube-controller-manager
    unit_template: "{{ masters_controller_manager_unit_template }}"
    user: kube-controller-manager
    directories:
      - path: /etc/kubernetes/kube-controller-manager
        mode: "0700"
        owner: kube-controller-manager
    files: "{{ __masters_controller_manager_files + (__masters_pool_controller_manager_files if cluster_topology.pools else []) }}"
    watch:
      - /etc/kubernetes/pki/ca.crt
    ready:
      url: https://127.0.0.1:10257/healthz
      ca: /etc/kubernetes/pki/ca.crt
      timeout: "{{ masters_ready_timeout }}"

  - name: kube-scheduler
    unit_template: "{{ masters_scheduler_unit_template }}"
    user: kube-scheduler
    directories:
      - path: /etc/kubernetes/kube-scheduler
        mode: "0700"
        owner: kube-scheduler
    files:
      - path: /etc/kubernetes/kube-scheduler/kubeconfig
        content: "{{ __masters_scheduler_kubeconfig | to_nice_yaml(indent=2) }}"
        mode: "0600"
        owner: kube-scheduler
      - path: /etc/kubernetes/kube-scheduler/config.yaml
        content: "{{ __masters_scheduler_settings | to_nice_yaml(indent=2) }}"
        mode: "0600"
        owner: kube-scheduler
    watch:
      - /etc/kubernetes/pki/ca.crt
    ready:
      url: https://127.0.0.1:10259/healthz
      ca: /etc/kubernetes/pki/ca.crt
      timeout: "{{ masters_ready_timeout }}"

__masters_api_server_files:
  - path: /etc/kubernetes/kube-apiserver/admission.yaml
    content: "{{ __masters_admission_config | to_nice_yaml(indent=2) }}"
    mode: "0600"
    owner: kube-apiserver
  - path: /etc/kubernetes/kube-apiserver/audit-policy.yaml
    content: "{{ masters_audit_policy | quorate.kubernetes.as_mapping | to_nice_yaml(indent=2) }}"
    mode: "0600"
    owner: kube-apiserver
  - path: /etc/kubernetes/kube-apiserver/authentication.yaml
    content: "{{ __masters_authentication_config | quorate.kubernetes.merge_settings(masters_authentication_config) | to_nice_yaml(indent=2) }}"
    # The API server would reload it, but it would ignore a wrong file until its next restart. So restart one API server at a time.
    mode: "0600"
    owner: kube-apiserver
  - path: "{{ __masters_unreachable_path }}"
    content: "{{ __masters_unreachable | to_nice_yaml(indent=2) }}"
    mode: "0600"
    owner: kube-apiserver
    restart: false
  - path: "{{ __masters_authorization_path }}"
    content: "{{ __masters_authorization_file }}"
    mode: "0600"
    owner: kube-apiserver
    # The API server reloads it.
    restart: false
  - path: /etc/kubernetes/kube-apiserver/encryption.yaml
    # The copy through JSON has no repeated objects. Only some versions of Ansible would write those as YAML aliases.
    secret: "{{ __masters_encryption_config | to_json | from_json | to_nice_yaml(indent=2) }}"
    # The API server would reload it, but nothing would show when. A rotation has to know that all API servers have the new key.
    mode: "0600"
    owner: kube-apiserver
  - path: /etc/kubernetes/kube-apiserver/service-account.key
    secret: "{{ __masters_signing_key }}"
    mode: "0600"
    owner: kube-apiserver
  - path: /etc/kubernetes/kube-apiserver/service-account.pub
    content: "{{ __masters_public_keys }}"
    owner: kube-apiserver

__masters_controller_manager_files:
  - path: /etc/kubernetes/kube-controller-manager/kubeconfig
    content: "{{ __masters_controller_manager_kubeconfig | to_nice_yaml(indent=2) }}"
    mode: "0600"
    owner: kube-controller-manager
  - path: /etc/kubernetes/kube-controller-manager/service-account.key
    secret: "{{ __masters_signing_key }}"
    mode: "0600"
    owner: kube-controller-manager

# Controllers of this master that lead, so the order of the run restarts them last.
__masters_leading: "{{ lookup('quorate.kubernetes.plan', 'order.leading').get(inventory_hostname, []) }}"
