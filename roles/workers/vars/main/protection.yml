---
# What the components and the operating system of this host need, as kubeReserved has it.
__workers_reservation: >-
  {{ __workers_self.kinds
  | quorate.kubernetes.call('_settings/_programs/_node_protection.py:compute_reservation', memory_class=ansible_facts.host_observation.kernel.memory_class,
  cpus=ansible_facts.host_observation.kernel.cpus) }}

__workers_kubelet_protection: >-
  {{ (__workers_reservation if workers_reserve_resources | bool else {})
  | quorate.kubernetes.call('_settings/_programs/_node_protection.py:build_settings', graceful_shutdown=workers_graceful_shutdown | bool,
  config=__workers_kubelet_given, flags=workers_kubelet_flags | quorate.kubernetes.as_mapping) }}

# Otherwise kubelet would write such a file itself, which no preview shows and no run repairs.
__workers_shutdown_files: "{{ [__workers_logind_file] if 'shutdownGracePeriod' in __workers_kubelet_protection else [] }}"
__workers_logind_file:
  path: /etc/systemd/logind.conf.d/00-kubernetes.conf
  content: "[Login]\nInhibitDelayMaxSec={{ __workers_kubelet_protection.get('shutdownGracePeriod') }}\n"
  restart: false
