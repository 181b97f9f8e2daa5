---
# Installs a systemd timer on the control node, which runs the playbook renew_certificates every week. Needs root on the control node:
# ansible-playbook quorate.kubernetes.schedule_renewal --become
# -e pki_renewal_timer=false removes the timer.
# Usual variables: pki_renewal_timer
# Manual: docs/certificates.md#renew-in-time
- name: Check the inventory
  import_playbook: stages/check_inventory.yml

- name: Renew certificates from the control node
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
        tasks_from: renewal_timer

    - name: Summarize the run
      quorate.kubernetes.step:
        run: _report/_summary_step.py
      run_once: true
