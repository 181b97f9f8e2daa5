---
# Reboots the hosts that need it, while the cluster stays available: ansible-playbook quorate.kubernetes.reboot
# -e reboot_upgrade_packages=true also upgrades their packages. -e reboot_all=true reboots all hosts. --check lists the hosts in their order, and why.
# The run holds the run lock, so the playbook heal does not replace an etcd member meanwhile.
# Usual variables: reboot_all, reboot_upgrade_packages, cluster_window_end
# Manual: docs/maintenance.md#reboot-hosts-and-install-os-updates
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars:
    __cluster_observes_reboots: true
    __cluster_playbook: {drains: true, fits_window: true}
    __cluster_purpose: upkeep

- name: Check the window, if the run has one
  import_playbook: stages/open_window.yml

- name: Read the cluster state, if versions change
  import_playbook: stages/cluster_state.yml

- name: Find the hosts that have to reboot
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Decide whether the host reboots
      ansible.builtin.import_role:
        name: quorate.kubernetes.reboot
        tasks_from: plan

    - name: Decide which hosts each play changes
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: changes
        reboots: true
      # One plan for all hosts.
      run_once: true

- name: Decide the order of the reboots
  import_playbook: stages/order.yml

- name: Report if no host has to reboot
  hosts: "{{ [] if lookup('quorate.kubernetes.plan', 'order.reboot_hosts.hosts') else lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Report that no host has to reboot
      ansible.builtin.import_role:
        name: quorate.kubernetes.reboot
        tasks_from: report_none
      # One report for all hosts.
      run_once: true

- name: Run the hook before_run
  import_playbook: stages/before_changes.yml
  vars:
    __cluster_hooks: [before_run]

- name: Save an etcd snapshot, if a member reboots
  import_playbook: stages/snapshot.yml
  vars:
    __snapshot_if: changes.interrupt_etcd

# Before other nodes are drained, because the evicted pods need a node.
- name: Uncordon nodes that an interrupted run left cordoned
  import_playbook: stages/uncordon.yml
  vars:
    __workers_reboots: true

- name: Finish hosts that have rebooted in an interrupted run
  # Without those that could not be uncordoned.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.resume_reboot') | reject('in', groups.get('nodes_failed', [])) | list }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the steps of the plan
      ansible.builtin.import_tasks: tasks/steps.yml
      vars: {__cluster_stages: [resume_reboot], __cluster_mode: in_order}

- name: Record which hosts have to reboot
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.reboot_hosts.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Record the pending reboot on the host
      ansible.builtin.include_role:
        name: quorate.kubernetes.reboot
        tasks_from: record

- name: Reboot masters and etcd nodes one at a time, then workers in batches
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.reboot_hosts.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: "{{ lookup('quorate.kubernetes.plan', 'order.reboot_hosts.batches') }}"
  vars:
    __workers_reboots: true
  tasks:
    - name: Reboot the hosts of the batch
      ansible.builtin.import_tasks: tasks/batch.yml
      vars: {__cluster_stages: [reboot_host]}

- name: Report hosts that failed
  import_playbook: stages/report_failures.yml

- name: Check that the run has completed its plan
  import_playbook: stages/verify.yml
  vars:
    __cluster_observes_reboots: true

- name: Delete the records of the reboots, if no host is left for another window
  hosts: "{{ lookup('quorate.kubernetes.plan', 'run.forget_reboot') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Delete the record on the host
      ansible.builtin.include_role:
        name: quorate.kubernetes.reboot
        tasks_from: finish

- name: Run the hook after_run, and release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __cluster_hooks: [after_run]

- name: Set the exit code, if the window has ended
  import_playbook: stages/end_window.yml
