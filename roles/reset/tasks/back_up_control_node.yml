---
- name: Back up the CAs, kubeconfigs and records
  quorate.kubernetes.local_backup:
    paths: "{{ reset_control_node_paths | quorate.kubernetes.as_list | select }}"
