---
- name: Check the CAs, and find the workers without changes
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Create missing CAs
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities
      # They are files of the control node.
      run_once: true

    - name: Compare the workers that are alike
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: decide
      vars:
        __cluster_part: unchanged

- name: Send new CAs and keys to the remote, before a host uses them
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.with_remote') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the folder with the remote
      ansible.builtin.include_role:
        name: quorate.kubernetes.pki
        tasks_from: remote
      vars:
        __pki_remote_required: pki
      # They are files of the control node.
      run_once: true

- name: Fetch what the hosts lack
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.to_compare') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # Before anything is installed, so that a missing or wrong file for one host stops the run for all.
    - name: Fetch and verify the programs
      ansible.builtin.import_role:
        name: quorate.kubernetes.artifacts
        tasks_from: fetch

    # The digests that were just pinned, and the stage of a rotation.
    - name: Store the records in the cluster
      quorate.kubernetes.cluster_records:
      # They belong to the cluster.
      run_once: true

    - name: Decide which hosts get programs
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: decide
      vars:
        __cluster_part: programs

- name: Install missing programs
  hosts: "{{ lookup('quorate.kubernetes.plan', 'programs.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: "{{ lookup('quorate.kubernetes.plan', 'programs.batches') }}"
  tasks:
    - name: Install the programs, or leave the host out
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Install the programs
          ansible.builtin.include_role:
            name: quorate.kubernetes.artifacts
            tasks_from: install
      rescue:
        - name: Leave the host out, or fail
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: leave_out
            apply: {any_errors_fatal: true}

- name: Prepare the operating system
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.prepare_system') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Prepare the host, or leave it out
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Install missing packages, and accept connections from hosts and pods
          ansible.builtin.include_role:
            name: quorate.kubernetes.node
            tasks_from: system
      rescue:
        - name: Leave the host out, or fail
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: leave_out
            apply: {any_errors_fatal: true}

- name: Install certificates
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.to_compare') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Install the certificates, or leave the host out
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Install the certificates
          ansible.builtin.import_role:
            name: quorate.kubernetes.pki
            tasks_from: certificates
      rescue:
        - name: Leave the host out, or fail
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: leave_out
            apply: {any_errors_fatal: true}
