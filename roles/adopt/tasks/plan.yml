---
- name: Read the adoption state of the host
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: observed
  register: __adopt_observed

- name: Find the files of kubeadm that are still in use
  ansible.builtin.import_tasks: find_file_uses.yml
  when: __adopt_goal == 'finish'

- name: Decide what is left to do
  quorate.kubernetes.step:
    run: _operations/_adoption/_adoption_plan_step.py
    goal: "{{ __adopt_goal }}"
    confirmed: "{{ adopt_confirmed }}"
    lost: "{{ cluster_lost_hosts | default([]) | quorate.kubernetes.as_list }}"
  # One plan for all hosts.
  run_once: true
  register: __adopt_decided

- name: Survey the cluster, and import its keys
  ansible.builtin.include_tasks: compare_and_import.yml
  when: __adopt_plan.needs_survey
