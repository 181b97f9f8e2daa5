---
# A member becomes ready only once a quorum runs. So start all members before waiting for any.
- name: Start the member
  quorate.kubernetes.components:
    components: "{{ __etcd_components }}"
    wait: false
    # A restart needs a check of the quorum first. See restart.yml.
    allow_restart: false

- name: Wait until the member is ready
  quorate.kubernetes.components:
    components: "{{ __etcd_components }}"

# The only member starts at any address. Members that join later would look for it at the former one.
- name: Update the member list
  ansible.builtin.import_tasks: update_address.yml
  # Check mode has not started the member.
  when: ansible_facts.host_observation.lost_address is defined and not ansible_check_mode
