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
__node_is_node: "{{ 'node' in __node_kinds }}"

# A host that is only a member of etcd needs openssl for its keys.
__node_needed_packages: >-
  {{ (node_packages if __node_is_node else {'openssl': 'openssl'}) | combine({'haproxy': 'haproxy'} if __node_runs_haproxy else {}) }}

__node_runs_haproxy: "{{ (__node_is_node and cluster_topology.api.balanced) or 'node_metrics' in __node_kinds }}"

__node_missing_packages: >-
  {{ __node_needed_packages | dict2items | selectattr('key', 'in', __node_missing_commands) | map(attribute='value')
     | map('extract', __node_package_names) | unique }}

# Packages that have another name on this host than in Debian.
__node_package_names: >-
  {{ dict(__node_needed_packages.values() | zip(__node_needed_packages.values())) | combine(__node_red_hat_names if __node_is_red_hat else {}) }}
__node_is_red_hat: "{{ ansible_facts.host_observation.probes['/etc/redhat-release'] == 'filled' }}"
__node_red_hat_names:
  conntrack: conntrack-tools
  iptables: iptables-nft
  mount: util-linux

__node_missing_commands: "{{ ansible_facts.host_observation.commands | dict2items | rejectattr('value') | map(attribute='key') }}"

__node_runs_firewalld: "{{ 'firewalld' in ansible_facts.host_observation.unmanaged_services }}"

# Networks whose connections the host would still block. The zone trusted accepts all connections.
__node_blocked_networks: >-
  {{ (([cluster_topology.networks.pods] if __node_is_node else []) + node_firewall_networks if __node_runs_firewalld and node_firewall_networks else [])
     | reject('in', __node_trusted_sources) }}
__node_trusted_sources: >-
  {{ (ansible_facts.host_observation.contents['/etc/firewalld/zones/trusted.xml'] or '') | regex_findall('address="([^"]+)"') }}

__node_planned: >-
  {{ (['Packages to install: ' ~ __node_missing_packages | join(', ')] if __node_missing_packages else []) +
     (['Networks for firewalld to accept: ' ~ __node_blocked_networks | join(', ')] if __node_blocked_networks else []) }}

node_components: >-
  {{ (__node_module_components if ansible_facts.host_observation.kernel.modules and node_modules else []) + __node_setting_components }}

# They have no definition in a role. See "Add a component" in docs/architecture.md.
node_standalone_components: >-
  {{ __node_kinds | quorate.kubernetes.standalone_components(ansible_facts.host_observation.components, node_unit_templates) }}

# Only where the kernel loads modules at all.
__node_module_components:
  - name: systemd-modules-load
    files:
      - path: /etc/modules-load.d/90-kubernetes.conf
        content: "{{ node_modules | join('\n') }}\n"
    ready:
      paths: "{{ node_features | select('match', '/') }}"

__node_setting_components:
  - name: systemd-sysctl
    files: "{{ [__node_sysctl_file] + ([__node_journald_file] if node_journald_config else []) }}"
    watch:
      - /etc/modules-load.d/90-kubernetes.conf
  - name: kubernetes-swap-off
    state: "{{ 'absent' if node_keep_swap | bool else 'started' }}"
    unit_template: "{{ node_swap_off_unit_template }}"

# The last file by name wins. Hardened images turn IP forwarding off in files such as 99-sysctl.conf.
__node_sysctl_file:
  path: /etc/sysctl.d/99-zz-kubernetes.conf
  template: "{{ node_sysctl_template }}"

# journald has no component of its own, because a node would restart it when the component is new.
__node_journald_file:
  path: /etc/systemd/journald.conf.d/90-kubernetes.conf
  content: "[Journal]\n{{ node_journald_config | dictsort | map('join', '=') | join('\n') }}\n"
  restart: false
