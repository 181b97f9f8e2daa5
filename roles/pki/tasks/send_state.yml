---
- name: Store the records in the cluster, because the remote may be down
  quorate.kubernetes.cluster_records:

- name: Compare the folder with the remote
  ansible.builtin.import_tasks: remote.yml
