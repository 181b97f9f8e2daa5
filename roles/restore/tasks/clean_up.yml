---
- name: Delete the copy of the snapshot
  quorate.kubernetes.builtin:
    module: file
    arguments:
      path: "{{ restore_path }}"
      state: absent

- name: Report what check mode cannot predict
  ansible.builtin.debug:
    msg: >-
      At this point, a real run has restored the snapshot and started all members. The next steps depend on its content:
      those of the playbook site, and a restart of kubelet and the network components on every node.
  # One message for all hosts.
  run_once: true
  # A real run continues and reports its steps.
  when: ansible_check_mode
