---
- name: Check the inventory and all variables
  quorate.kubernetes.step:
    run: _settings/_topology_step.py
    installs: "{{ __cluster_installs }}"
    saves_keys: "{{ __cluster_saves_keys }}"
    manifests: "{{ __cluster_manifests }}"
    refuses: "{{ __cluster_refuses }}"
    expelled: "{{ __cluster_expelled }}"
    # The stage observe finds the addresses that the inventory lacks. Playbooks without it need them now.
    addresses: "{{ __cluster_addresses }}"
    abilities: "{{ __cluster_abilities }}"
    needs_addresses: "{{ __cluster_needs != '' and __cluster_observes == '' }}"
    provisional: "{{ __cluster_updates_records }}"
    lock: "{{ __cluster_lock }}"
    replaced: "{{ __cluster_replaced }}"
    run_id: "{{ __cluster_run }}"
    playbook: "{{ __cluster_playbook }}"
  # One topology for all hosts.
  run_once: true
  register: __cluster_checked

# Not returned as ansible_facts by the action, because a fact cache would keep the topology for later runs.
- name: Set the topology for every host
  # The only facts that are set like this. Besides the topology, they are the variables that had to be converted, such as lists in INI files.
  ansible.builtin.set_fact:
    "{{ __cluster_variable }}": >-
      {{ __cluster_checked.topology if __cluster_variable == 'cluster_topology'
      else query('quorate.kubernetes.call', '_settings/_topology_step.py:convert_variable', __cluster_variable, topology=__cluster_checked.topology,
      play_variables=__cluster_checked.play_variables) | first }}
  loop: "{{ ['cluster_topology'] + __cluster_converted.get(inventory_hostname, []) }}"
  loop_control:
    loop_var: __cluster_variable
  # Sets it for all hosts of the play, unless hosts need values of their own.
  run_once: "{{ __cluster_converted | length == 0 }}"
  # Any setting may come from a vault.
  no_log: true
  vars:
    # Ansible evaluates these keywords also if a condition skips the playbook.
    __cluster_converted: "{{ __cluster_checked.converted | default({}) }}"

- name: Check that no tag and no limit leaves out the run
  quorate.kubernetes.step:
    run: _plan/_run/_run_check_step.py
    state: begun
    needs: "{{ __cluster_needs or __cluster_observes or omit }}"
  # One answer for all hosts.
  run_once: true
  tags: [always]
