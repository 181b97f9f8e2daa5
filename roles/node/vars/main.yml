---
__node_sysctls:
  net.ipv4.ip_forward: 1
  net.bridge.bridge-nf-call-iptables: 1
  net.bridge.bridge-nf-call-ip6tables: 1
  # The values that kubelet requires with protectKernelDefaults.
  vm.overcommit_memory: 1
  vm.panic_on_oom: 0
  kernel.panic: 10
  kernel.panic_on_oops: 1
  # Many pods and watches need more than the defaults of the kernel.
  fs.inotify.max_user_instances: 8192
  fs.inotify.max_user_watches: 524288

__node_kinds: "{{ cluster_topology.hosts[inventory_hostname].kinds }}"

__node_lacks: >-
  {{ cluster_topology | quorate.kubernetes.call('_observe/_host_preparation.py:find_missing', host=inventory_hostname,
  observation=ansible_facts.host_observation, **__node_needs) }}
__node_needs:
  packages: "{{ {} | quorate.kubernetes.merge_settings(node_packages, node_extra_packages) }}"
  networks: "{{ node_firewall_networks and node_firewall_networks | quorate.kubernetes.as_list }}"
__node_bundle: "{{ artifacts_bundle | default('', true) if node_packages_from_bundle | bool else '' }}"

node_components: >-
  {{ (__node_module_components if ansible_facts.host_observation.kernel.modules and node_modules | quorate.kubernetes.as_list else [])
  + __node_setting_components }}

# They have no definition in a role. See "Add a component" in docs/architecture.md.
node_standalone_components: >-
  {{ __node_kinds | quorate.kubernetes.standalone_components(ansible_facts.host_observation.components,
  node_unit_templates | quorate.kubernetes.as_declared('node_unit_templates'),
  server=cluster_topology.api.local, timeout=workers_ready_timeout | default(120)) }}

# Only where the kernel loads modules at all.
__node_module_components:
  - name: systemd-modules-load
    files:
      - path: /etc/modules-load.d/90-kubernetes.conf
        content: "{{ node_modules | quorate.kubernetes.as_list | join('\n') }}\n"
    ready:
      paths: "{{ node_features | quorate.kubernetes.as_list | select('match', '/') }}"

__node_setting_components:
  - name: systemd-sysctl
    files: "{{ [__node_sysctl_file] + __node_distribution_files + ([__node_journald_file] if node_journald_config | quorate.kubernetes.as_mapping else []) }}"
    watch:
      - /etc/modules-load.d/90-kubernetes.conf
  - name: kubernetes-swap-off
    state: "{{ 'absent' if node_keep_swap | bool else 'started' }}"
    unit_template: "{{ node_swap_off_unit_template }}"

# The last file by name wins. Hardened images turn IP forwarding off in files such as 99-sysctl.conf.
__node_sysctl_file:
  path: /etc/sysctl.d/99-zz-kubernetes.conf
  template: "{{ node_sysctl_template }}"

__node_distribution_files: "{{ __node_kinds | quorate.kubernetes.call('_define/_distribution_files.py:list_files') }}"

# journald has no component of its own, because a node would restart it when the component is new.
__node_journald_file:
  path: /etc/systemd/journald.conf.d/90-kubernetes.conf
  content: "[Journal]\n{{ node_journald_config | quorate.kubernetes.as_mapping | dictsort | map('join', '=') | join('\n') }}\n"
  restart: false

__node_only_compares: "{{ ansible_check_mode or __cluster_phase is defined }}"
