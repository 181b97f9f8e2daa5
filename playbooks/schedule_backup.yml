---
# Installs a systemd timer on the control node, which runs the playbook backup every day. Needs root on the control node:
# ansible-playbook quorate.kubernetes.schedule_backup --become
# -e pki_backup_timer=false removes the timer.
# Usual variables: pki_backup_timer
# Manual: docs/backup.md#schedule-backups
- name: Check the inventory
  import_playbook: stages/check_inventory.yml

- name: Make backups from the control node
  hosts: localhost
  connection: local
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Install the timer
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: backup_timer

    - name: Summarize the run
      quorate.kubernetes.step:
        run: _report/_summary_step.py
      run_once: true
