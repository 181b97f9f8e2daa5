---
- name: Store the records in the cluster, because the backup storage may be down
  quorate.kubernetes.step:
    run: _state/_records/_cluster_records_step.py

- name: Compare the directory with the backup storage
  ansible.builtin.import_tasks: remote.yml
