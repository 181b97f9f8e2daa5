---
# Runs the playbook heal for the rulebook heal_etcd of Event-Driven Ansible. It does so like the watcher, with the inventory of the event.
# Manual: roles/heal/README.md#event-driven-ansible
- name: Heal etcd
  hosts: "{{ query('quorate.kubernetes.first_hosts', 'localhost') }}"
  connection: local
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    # An inventory may set it to true for all hosts. Files that are written here have to belong to the user who runs this.
    ansible_become: false
  tasks:
    - name: Check that an event has named the inventory
      ansible.builtin.assert:
        that: heal_inventory is defined
        fail_msg: >-
          heal_inventory is not set. This playbook is for the rulebook heal_etcd of Event-Driven Ansible, which sets it.
          To replace a dead etcd member yourself, run the playbook heal.
        quiet: true

    - name: Run the playbook heal with the original inventory
      # ansible-rulebook gives a playbook a copy of its inventory and deletes it afterwards. The record of a replacement would be lost with the copy.
      ansible.builtin.command:
        argv: "{{ __heal_start + heal_watcher_arguments | default([]) | quorate.kubernetes.as_list + ['quorate.kubernetes.heal'] }}"
      vars:
        __heal_start:
          - "{{ ansible_playbook_python | dirname }}/ansible-playbook"
          - "--inventory={{ heal_inventory }}"
          - --extra-vars=heal_mode=patient
      environment:
        # ansible-runner sets a callback that prints JSON.
        ANSIBLE_STDOUT_CALLBACK: ansible.builtin.default
        ANSIBLE_FORCE_COLOR: "0"
        ANSIBLE_NOCOLOR: "1"
      register: heal_run
      # From the summary that Ansible prints for each host.
      changed_when: heal_run.stdout is search('changed=[1-9]')
      # A later task fails, after the output is shown.
      failed_when: false

    - name: Show the output of heal
      ansible.builtin.debug:
        msg: "{{ heal_run.stdout_lines }}"

    - name: Fail if heal has failed
      ansible.builtin.fail:
        msg: |-
          The playbook heal has failed with exit code {{ heal_run.rc }}. Its output ends with:
          {{ (heal_run.stdout or heal_run.stderr or heal_run.msg).splitlines(true)[-15:] | join }}
          Fix the cause, and run the playbook heal with the inventory {{ heal_inventory }}.
      when: heal_run.rc != 0

    - name: Check that no tag leaves out the run
      quorate.kubernetes.step:
        run: _plan/_run/_run_check_step.py
        state: begun
      run_once: true
      when: heal_run is undefined
      tags: [always]
