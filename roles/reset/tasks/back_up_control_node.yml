---
- name: Back up the CAs, kubeconfigs and records
  quorate.kubernetes.step:
    run: _state/_local_backup_step.py
    paths: "{{ reset_control_node_paths | quorate.kubernetes.as_list | select }}"
