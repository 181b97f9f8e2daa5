---
# A new master has to refuse the same hosts as the others, also if expelled_hosts.txt is missing.
- name: Read the bans from the masters outside of the limit
  quorate.kubernetes.builtin:
    module: slurp
    arguments:
      src: "{{ __masters_authorization_path }}"
  delegate_to: "{{ item }}"  # the limit leaves it out
  loop: "{{ cluster_topology.masters | reject('in', lookup('quorate.kubernetes.plan', 'survey.hosts')) | list }}"
  when: ansible_limit is defined and not ansible_facts.host_observation.contents.get(__masters_authorization_path)
  # That master may be lost, or new too.
  ignore_unreachable: true
  ignore_errors: true  # it may not have the file yet
  register: __masters_read

- name: Check the etcd for Events
  ansible.builtin.include_tasks: check_events.yml
  # Check mode has not started its members.
  when: cluster_topology.etcd_events_urls | length > 0 and not ansible_check_mode

- name: Isolate the master
  ansible.builtin.include_tasks: isolate.yml
  when: "'isolation' in __masters_self.kinds"

- name: Start the control plane
  quorate.kubernetes.from_definition:
    part: control_plane
    module: components
    arguments:
      # A restart needs a check of the other masters first. See restart_api_server.yml.
      allow_restart: false
