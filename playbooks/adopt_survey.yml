---
# Reads a kubeadm cluster, and writes an inventory and a report: ansible-playbook quorate.kubernetes.adopt_survey
# It changes no host. Any inventory will do that reaches all nodes. It fails if the cluster cannot be adopted.
# Usual variables: adopt_survey_directory, adopt_accept_downtime
# Manual: docs/adopt.md#survey-the-cluster
- name: Survey the kubeadm cluster
  # localhost, so that an inventory without hosts is an error too. It comes last, so that the variables of a host name the directory.
  hosts: "{{ query('quorate.kubernetes.first_hosts', 'all', 'localhost') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read the hosts, and write the inventory and the report
      ansible.builtin.import_role:
        name: quorate.kubernetes.adopt
        tasks_from: survey
