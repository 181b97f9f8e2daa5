---
# A check that writes a plan and the run that applies it both compare here, before the first change. So equal states give equal plans.
- name: Compare everything without changing it
  import_playbook: preview_changes.yml
  vars: {__cluster_previews: true}

- name: Stop unless the plan is the approved one
  hosts: "{{ lookup('quorate.kubernetes.plan', 'preview.cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the plans
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: plan_file
      vars:
        __upgrade_plan_state: approved
      when: cluster_topology.pipeline.approved | length > 0
      # One plan for all hosts.
      run_once: true
