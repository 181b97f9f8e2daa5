---
- name: Check the inventory and all variables
  quorate.kubernetes.topology:
    # Playbooks that install programs set it. Others do not need the folder of the programs.
    installs: "{{ __cluster_installs | default(false) }}"
    # The playbook remove sets it for compromised hosts.
    expelled: "{{ __cluster_expelled | default([]) }}"
    # The playbook heal sets these. It takes the lock later, and then computes the topology again.
    lock: "{{ __cluster_lock | default(true) }}"
    replaced: "{{ __cluster_replaced | default({}) }}"
    run: "{{ __cluster_run | default('') }}"
  # One topology for all hosts.
  run_once: true
  register: __cluster_checked

# Not returned as ansible_facts by the action, because a fact cache would keep the topology for later runs.
- name: Set the topology for every host
  # The only fact that is set like this. See above.
  ansible.builtin.set_fact:
    cluster_topology: "{{ __cluster_checked.topology }}"
  # Sets it for all hosts of the play.
  run_once: true

- name: Begin the plan of the run with the hosts of each kind
  ansible.builtin.import_tasks: decide.yml
  vars:
    __cluster_part: cluster

- name: Check that no tag and no limit leaves out the run
  quorate.kubernetes.run_check:
    state: begun
    # Playbooks without the stage verify set it.
    needs: "{{ __cluster_needs | default(omit) }}"
  # One answer for all hosts.
  run_once: true
  tags: [always]
