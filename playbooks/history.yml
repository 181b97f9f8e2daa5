---
# Lists the runs that have changed the cluster, and why they restarted components: ansible-playbook quorate.kubernetes.history
# It changes nothing. -e cluster_history_length=100 lists more than the last 20.
# Usual variables: cluster_history_length
# Manual: docs/team.md#see-who-changed-what
- name: Check the inventory, and read the records
  import_playbook: stages/begin.yml
  vars:
    __cluster_lock: false
    __cluster_purpose: report
    __cluster_needs: masters
    __cluster_playbook: {ignores_maintenance: true}

- name: Read the history
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.lock') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read the records, and list the runs
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: history
