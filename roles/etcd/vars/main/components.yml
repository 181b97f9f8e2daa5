---
__etcd_self: "{{ cluster_topology.hosts[inventory_hostname] }}"

# Downtime is accepted only if the cluster has no more voters than the inventory has members.
__etcd_downtime: "{{ cluster_topology.etcd | length if etcd_accept_downtime | bool else 0 }}"

__etcd_log: "{{ __etcd_log_directory or __etcd_directory ~ '/member' }}/wal"

__etcd_other_endpoints: "{{ cluster_topology.etcd | reject('equalto', inventory_hostname) | map('extract', cluster_topology[__etcd_this.urls]) | list }}"

# Other members that a real run has started, joined or restarted before it comes to this host. Check mode has not.
__etcd_previewed: "{{ __etcd_earlier | select('in', cluster_topology.etcd) | list }}"
__etcd_earlier: "{{ lookup('quorate.kubernetes.plan', __etcd_this.started) + __etcd_joined + __etcd_before if ansible_check_mode else [] }}"
__etcd_joined: "{{ [] if inventory_hostname in __etcd_joining else __etcd_joining }}"
__etcd_joining: "{{ lookup('quorate.kubernetes.plan', __etcd_this.joining) }}"
__etcd_before: "{{ lookup('quorate.kubernetes.plan', 'run.earlier_hosts') }}"
__etcd_rejoining_later: "{{ lookup('quorate.kubernetes.plan', __etcd_this.rejoining) | reject('in', __etcd_before + [inventory_hostname]) | list }}"

# etcd creates the log under a temporary name beside its final path and renames it. So the parent folder has to belong to etcd.
__etcd_directories: "{{ __etcd_possible_directories | selectattr('path') | list }}"
__etcd_possible_directories:
  - {path: "{{ __etcd_directory }}", mode: "0700", owner: etcd}
  - {path: "{{ __etcd_log_directory }}", mode: "0700", owner: etcd}

__etcd_definition:
  components: "{{ __etcd_objects_components }}"
  files: >-
    {{ (__etcd_snapshot_wanted if etcd_snapshot_schedule else __etcd_snapshot_absent)
    + (__etcd_upload_wanted if __etcd_uploads | bool else __etcd_upload_absent) }}
  action: "{{ __etcd_first_action }}"
  also:
    returns: "{{ __etcd_decision.returns | default(false) }}"
    store_network: "{{ etcd_flannel | bool and not cluster_topology.network.is_own }}"

__etcd_events_definition:
  components: "{{ __etcd_events_components if 'etcd_events' in __etcd_self.kinds else [{'name': 'etcd-events', 'state': 'absent'}] }}"
  action: "{{ __etcd_first_action }}"

# Of hosts that only run etcd. On nodes, the role workers has these components.
__etcd_options_definition:
  components: "{{ node_standalone_components + monitoring_components + log_shipper_components }}"

# What check_data.yml or check_events_data.yml has decided for this host. Only a comparison needs it.
__etcd_decision: "{{ (etcd_events_bootstrap_plan if __etcd_is_events else etcd_bootstrap_plan).hosts[inventory_hostname] | default({}) }}"
__etcd_first_action: "{{ __etcd_decision.action if __etcd_decision.get('action') in ['bootstrap', 'join'] else '' }}"

__etcd_bootstrap_file:
  path: /etc/etcd/bootstrap.env
  template: bootstrap.env.j2
  mode: "0600"
  owner: etcd
  restart: false

# They keep a master that has missed a restore from serving its old data. No API server of the restored cluster uses other former members.
__etcd_fence_files:
  - {path: /usr/local/lib/quorate/fence_member.py, content: "{{ lookup('ansible.builtin.file', 'fence_member.py', rstrip=false) }}", restart: false}
  - {path: /etc/systemd/system/etcd.service.d/05-fence.conf, template: fence.conf.j2, mode: "0600", restart: false}

__etcd_objects_components:
  - name: etcd
    unit_template: "{{ etcd_unit_template }}"
    user: etcd
    directories: "{{ __etcd_directories }}"
    data_directories: "{{ [__etcd_directory, __etcd_log_directory] | select | list }}"
    # On a node, the role node writes the files for the distribution.
    files: >-
      {{ [__etcd_bootstrap_file] + (__etcd_fence_files if 'master' in __etcd_self.kinds else [])
      + ([] if 'node' in __etcd_self.kinds else __etcd_self.kinds | quorate.kubernetes.call('_define/_distribution_files.py:list_files')) }}
    watch:
      - /etc/etcd/pki/ca.crt
    ready: &ready
      # data_corruption fails on every member while one has the alarm CORRUPT, even a removed one. The module etcd_quorum checks this alarm.
      url: "{{ __etcd_this.local }}/readyz?exclude=data_corruption"
      ca: /etc/etcd/pki/ca.crt
      certificate: /etc/etcd/pki/operator.crt
      key: /etc/etcd/pki/operator.key
      timeout: "{{ etcd_ready_timeout }}"

__etcd_events_components:
  - name: etcd-events
    unit_template: "{{ etcd_events_unit_template }}"
    user: etcd
    directories: "{{ __etcd_directories }}"
    data_directories: "{{ [__etcd_directory, __etcd_log_directory] | select | list }}"
    files:
      - path: /etc/etcd/events-bootstrap.env
        template: bootstrap.env.j2
        mode: "0600"
        owner: etcd
        restart: false
    watch:
      - /etc/etcd/pki/ca.crt
    ready: *ready
