---
__etcd_snapshot_script: /usr/local/lib/quorate/save_snapshot.py
__etcd_snapshot_script_text: "{{ lookup('ansible.builtin.file', 'save_snapshot.py', rstrip=false) }}"
# The script imports it.
__etcd_snapshot_library: /usr/local/lib/quorate/_disk_space.py
__etcd_snapshot_library_text: "{{ lookup('ansible.builtin.file', '../../../plugins/module_utils/_disk_space.py', rstrip=false) }}"

# The files of the snapshot timer, with and without a schedule.
__etcd_snapshot_wanted:
  - {path: "{{ __etcd_snapshot_library }}", content: "{{ __etcd_snapshot_library_text }}"}
  - {path: "{{ __etcd_snapshot_script }}", content: "{{ __etcd_snapshot_script_text }}"}
  - {path: /etc/systemd/system/etcd-snapshot.service, template: "{{ etcd_snapshot_unit_template }}"}
  - {path: /etc/systemd/system/etcd-snapshot.timer, template: "{{ etcd_snapshot_timer_template }}"}
__etcd_snapshot_absent:
  - path: "{{ __etcd_snapshot_library }}"
  - path: "{{ __etcd_snapshot_script }}"
  - path: /etc/systemd/system/etcd-snapshot.service
  - path: /etc/systemd/system/etcd-snapshot.timer

__etcd_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"

# A run without the backup storage turns uploads off. So a copy of the cluster never keeps the directory of the original.
__etcd_uploads: "{{ 'etcd_upload' in __etcd_self.kinds and cluster_topology.remote | length > 0 }}"
__etcd_upload_script: /usr/local/lib/quorate/upload_snapshot.py
__etcd_upload_script_text: "{{ lookup('ansible.builtin.file', 'upload_snapshot.py', rstrip=false) }}"
__etcd_upload_config: /etc/etcd/upload.conf
__etcd_upload_key: "{{ lookup('quorate.kubernetes.pki_secret', 'upload_key', pki_directory=__etcd_pki_directory, passphrase=pki_passphrase | default('')) }}"
__etcd_upload_config_text: >-
  {{ cluster_remote_member_settings | default({}) | quorate.kubernetes.as_mapping
  | quorate.kubernetes.call('_state/_remote/_uploads.py:render_config', path=cluster_topology.remote.path, member=inventory_hostname, key=__etcd_upload_key,
  keep=cluster_remote_keep | default(30), proxy=container_runtime_proxy | default({}) | quorate.kubernetes.as_declared('container_runtime_proxy')) }}

__etcd_upload_wanted:
  - {path: "{{ __etcd_upload_script }}", content: "{{ __etcd_upload_script_text }}"}
  - {path: "{{ __etcd_upload_config }}", content: "{{ __etcd_upload_config_text }}"}
  - {path: /etc/systemd/system/etcd-upload.service, template: "{{ etcd_upload_unit_template }}"}
  - {path: /etc/systemd/system/etcd-upload.timer, template: "{{ etcd_upload_timer_template }}"}
__etcd_upload_absent:
  - path: "{{ __etcd_upload_script }}"
  - path: "{{ __etcd_upload_config }}"
  - path: /etc/systemd/system/etcd-upload.service
  - path: /etc/systemd/system/etcd-upload.timer
