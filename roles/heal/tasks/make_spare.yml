---
- name: "Run the hook new_spare for {{ __heal_machine.member }}"
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: hook
    apply:
      name: Run the hook on the control node
      # It has credentials of the cloud, which no host of the cluster may get.
      delegate_to: localhost
      become: false
      vars:
        ansible_become: false
  vars:
    __cluster_hook: new_spare
    hook_key: "{{ __heal_machine.key }}"
    hook_member: "{{ __heal_machine.member }}"
    hook_zone: "{{ cluster_topology.hosts[__heal_machine.member].zone }}"

# If the run is killed before this task, the next one calls the hook with the same key.
- name: Record that the machine was created
  quorate.kubernetes.step:
    run: _operations/_heal/_heal_step.py
    directory: "{{ __heal_directory }}"
    key: "{{ __heal_machine.key }}"
    state: provided
  run_once: true
