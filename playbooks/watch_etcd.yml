---
# Installs a systemd timer on the control node, which runs the playbook heal to replace dead etcd members. Needs root on the control node:
# ansible-playbook quorate.kubernetes.watch_etcd --become
# -e heal_watcher=false removes the timer.
# Usual variables: heal_watcher
# Manual: docs/etcd.md#replace-dead-members-automatically
- name: Check the inventory
  import_playbook: stages/check_inventory.yml

- name: Watch etcd from the control node
  hosts: localhost
  connection: local
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Install the watcher
      ansible.builtin.import_role:
        name: quorate.kubernetes.heal
        tasks_from: watcher

    - name: Summarize the run
      quorate.kubernetes.step:
        run: _report/_summary_step.py
      run_once: true
