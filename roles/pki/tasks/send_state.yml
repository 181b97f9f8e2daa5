---
- name: Store the records in the cluster, because the backup storage may be down
  quorate.kubernetes.cluster_records:

- name: Compare the directory with the backup storage
  ansible.builtin.import_tasks: remote.yml
