---
- name: Check the inventory and all variables
  quorate.kubernetes.topology:
    # Playbooks that install programs set it. Others do not need the folder of the programs.
    installs: "{{ __cluster_installs | default(false) }}"
    # The playbook remove sets it for compromised hosts.
    expelled: "{{ __cluster_expelled | default([]) }}"
    # The stage observe finds the addresses that the inventory lacks. Playbooks without it need them now.
    addresses: "{{ __cluster_addresses | default({}) }}"
    abilities: "{{ __cluster_abilities | default([]) }}"
    needs_addresses: "{{ __cluster_needs is defined and __cluster_observes is not defined }}"
    provisional: "{{ __cluster_updates_records | default(false) }}"
    # The playbook heal sets these. It takes the lock later, and then computes the topology again.
    lock: "{{ __cluster_lock | default(true) }}"
    replaced: "{{ __cluster_replaced | default({}) }}"
    run: "{{ __cluster_run | default('') }}"
  # One topology for all hosts.
  run_once: true
  register: __cluster_checked

# Not returned as ansible_facts by the action, because a fact cache would keep the topology for later runs.
- name: Set the topology for every host
  # The only facts that are set like this. Besides the topology, they are the variables that had to be converted, such as lists in INI files.
  ansible.builtin.set_fact:
    "{{ __cluster_variable }}": >-
      {{ __cluster_checked.topology if __cluster_variable == 'cluster_topology'
      else query('quorate.kubernetes.variable', __cluster_variable, topology=__cluster_checked.topology) | first }}
  loop: "{{ ['cluster_topology'] + __cluster_converted.get(inventory_hostname, []) }}"
  loop_control:
    loop_var: __cluster_variable
  # Sets it for all hosts of the play, unless hosts need values of their own.
  run_once: "{{ __cluster_converted | length == 0 }}"
  no_log: "{{ __cluster_converted | length > 0 }}"
  vars:
    # Ansible evaluates these keywords also if a condition skips the playbook.
    __cluster_converted: "{{ __cluster_checked.converted | default({}) }}"

- name: Begin the plan of the run with the hosts of each kind
  ansible.builtin.import_tasks: decide.yml
  vars:
    __cluster_part: cluster

- name: Check that no tag and no limit leaves out the run
  quorate.kubernetes.run_check:
    state: begun
    # Playbooks that work on one kind of host set the first. The stage observe sets the second.
    needs: "{{ __cluster_needs | default(__cluster_observes) | default(omit) }}"
  # One answer for all hosts.
  run_once: true
  tags: [always]
