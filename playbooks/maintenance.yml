---
# Takes a host out for maintenance, or brings it back: ansible-playbook quorate.kubernetes.maintenance -e maintenance_take_out=m2
# After exit code 0 the host may be shut down. -e maintenance_bring_back=m2 ends the maintenance, also after a reinstall.
# Meanwhile other runs and the etcd watcher leave the host alone, on each control node.
# Usual variables: maintenance_take_out, maintenance_bring_back
# Manual: docs/maintenance.md#take-the-host-out
- name: Check which host is named
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the command
      ansible.builtin.import_role:
        name: quorate.kubernetes.maintenance
        tasks_from: check_command
      # One answer for all hosts.
      run_once: true

- name: Check the inventory, and observe the host, the masters and the etcd members
  import_playbook: stages/observe.yml
  vars:
    __cluster_installs: "{{ maintenance_bring_back | default('') | string | length > 0 }}"
    __cluster_refuses: "{{ 'no_start' if maintenance_bring_back | default('') | string else 'unusable' }}"
    __cluster_playbook:
      takes_out: "{{ maintenance_take_out | default('') | string }}"
      brings_back: "{{ maintenance_bring_back | default('') | string }}"
      # A host that comes back has no pods to move.
      drains: "{{ maintenance_take_out | default('') | string | length > 0 }}"

- name: Plan the maintenance
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Decide which steps the host takes
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: maintenance
      # One plan for all hosts.
      run_once: true

- name: Check the host that comes back
  import_playbook: stages/preflight.yml
  when: lookup('quorate.kubernetes.plan', 'maintenance.applies_inventory')

- name: Run the hook before_run
  import_playbook: stages/before_changes.yml
  vars: {__cluster_hooks: [before_run]}

- name: Save an etcd snapshot, if a member is taken out
  import_playbook: stages/snapshot.yml
  vars: {__snapshot_if: changes.interrupt_etcd}

- name: Set up the host that comes back
  import_playbook: stages/set_up_host.yml
  when: lookup('quorate.kubernetes.plan', 'maintenance.applies_inventory')

- name: Take the host out, or bring it back
  hosts: "{{ lookup('quorate.kubernetes.steps', 'take_out', 'bring_back', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    __workers_reboots: true
    __workers_ends_maintenance: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: tasks/steps.yml
      vars: {__cluster_stages: [take_out, bring_back], __cluster_mode: in_order}

- name: Run the hook after_run, and release the run lock
  import_playbook: stages/unlock.yml
  vars: {__cluster_hooks: [after_run]}
