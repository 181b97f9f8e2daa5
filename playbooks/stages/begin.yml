---
# Every playbook that works with the cluster or its keys begins with this stage. It refuses a checkout that is older than the cluster.
# With __cluster_lock: false, other runs may work on the cluster meanwhile.
- name: Check the inventory
  # localhost, so that an inventory without hosts is an error too. all, so that the check also runs with a limit.
  # Ansible loads filters and tests at their first use. In a task, that is a new process each time. These processes inherit what a play has loaded.
  hosts: "{{ query('quorate.kubernetes.first_hosts', 'localhost', 'all') | quorate.kubernetes.as_list | select('string') | list }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    __cluster_updates_records: true
    # True in playbooks with the stage finish. The others, such as heal, work without the manifests and their vault password.
    __cluster_manifests: false
    # A wrong setting must not keep a run from saving or repairing the cluster.
    __cluster_refuses: unusable
  tasks:
    - name: Check the inventory, take the run lock, read the cluster records, and ask the masters
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: lock

- name: Use the cluster records, if those of the control node were outdated or a host is out for maintenance
  hosts: >-
    {{ ['localhost', 'all']
    if lookup('quorate.kubernetes.plan', 'has_outdated_records') or lookup('quorate.kubernetes.plan', 'cluster.in_maintenance') else [] }}
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    __cluster_refuses: unusable
  tasks:
    - name: Read the checkout again, and ask the masters
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: lock_again
      when: lookup('quorate.kubernetes.plan', 'has_outdated_records')

    # If other records were outdated, the masters have been asked only now.
    - name: Use the versions that the masters have
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: check
      vars:
        __cluster_run: "{{ cluster_topology.run }}"
      when: lookup('quorate.kubernetes.plan', 'has_outdated_records')

    - name: Check that the run can do without the hosts that are out
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: check_maintenance
      when: lookup('quorate.kubernetes.plan', 'cluster.in_maintenance') | length > 0
