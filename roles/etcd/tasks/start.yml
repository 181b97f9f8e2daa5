---
- name: Move the only member
  ansible.builtin.include_tasks: move_only_member.yml
  # In check mode, the next task shows the start.
  when: cluster_topology.etcd | length == 1 and __etcd_is_moving and not ansible_check_mode

# A member becomes ready only once a quorum runs. So start all members before waiting for any.
- name: Start the member
  quorate.kubernetes.from_definition:
    part: "{{ __etcd_this.part }}"
    module: components
    arguments:
      wait: false
      # A restart needs a check of the quorum first. See restart.yml.
      allow_restart: false

- name: Wait until the member is ready
  quorate.kubernetes.from_definition:
    part: "{{ __etcd_this.part }}"
    module: components
