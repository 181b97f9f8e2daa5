---
- name: Load the flannel variables
  ansible.builtin.import_role:
    name: quorate.kubernetes.flannel
    tasks_from: definition
    public: true

- name: Check all hosts, and if there are errors, their binaries too
  block:
    # It checks all hosts together, also without run_once. With run_once Ansible would run the rescue section on one host only.
    - name: Check the hosts, settings and versions
      quorate.kubernetes.step:
        run: _observe/_preflight/_preflight_step.py
        accept: "{{ upgrade_accept | default([]) | quorate.kubernetes.as_list }}"
        # The playbook restore sets it.
        restores: "{{ __cluster_restores }}"
        flannel_network: "{{ flannel_configuration if 'node' in cluster_topology.hosts[inventory_hostname].kinds else {} }}"
        trusts_network: "{{ flannel_trusted_network }}"
      run_once: true
  # So that one run reports all errors. Without errors, a later task looks for missing programs and downloads them.
  rescue:
    - name: Find missing binaries
      ansible.builtin.include_role:
        name: quorate.kubernetes.artifacts
        tasks_from: fetch
        apply:
          check_mode: true

    - name: Stop the run
      ansible.builtin.fail:
        # The summary shows only the last failure of a host.
        msg: "{{ ansible_failed_result.msg | default('The run stops. The errors are listed above.') }}"
      # One message for all hosts.
      run_once: true
