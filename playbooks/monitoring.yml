---
# Writes what Prometheus and Grafana need into the monitoring directory beside the inventory: ansible-playbook quorate.kubernetes.monitoring
# Run it again after hosts were added or removed, and when you rotate the CAs.
# Manual: docs/monitoring.md
- name: Check the inventory, and read the records
  import_playbook: stages/begin.yml
  vars:
    __cluster_lock: false
    __cluster_needs: localhost
    __cluster_playbook: {ignores_maintenance: true}

- name: Write the monitoring configuration
  hosts: localhost
  connection: local
  strategy: ansible.builtin.linear
  gather_facts: false
  become: false
  vars:
    # As a variable too, because a variable of the inventory has precedence over the keyword.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Write the files
      ansible.builtin.import_role:
        name: quorate.kubernetes.monitoring
        tasks_from: files
