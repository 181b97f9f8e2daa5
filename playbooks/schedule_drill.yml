---
# Installs a systemd timer on the control node, which runs the playbook drill every week. Needs root on the control node:
# ansible-playbook quorate.kubernetes.schedule_drill --become
# -e drill_timer=false removes the timer.
# Usual variables: drill_timer
# Manual: docs/backup.md#test-a-backup-with-a-drill
- name: Check the inventory
  import_playbook: stages/check_inventory.yml

- name: Run drills from the control node
  hosts: localhost
  connection: local
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Install the timer
      ansible.builtin.import_role:
        name: quorate.kubernetes.drill
        tasks_from: timer

    - name: Summarize the run
      quorate.kubernetes.step:
        run: _report/_summary_step.py
      run_once: true
