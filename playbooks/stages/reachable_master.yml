---
# Tasks that change nodes run on a master, because a worker must not get a certificate that may change other nodes. See the filter reachable_master.
- name: Find a reachable master, unless this run has observed one
  hosts: "{{ [] if lookup('quorate.kubernetes.plan', 'survey.masters') else lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Connect to one master after the other
      quorate.kubernetes.builtin:
        module: wait_for_connection
        arguments:
          timeout: 5
      delegate_to: "{{ item }}"  # the limit leaves it out
      loop: "{{ cluster_topology.masters }}"
      loop_control:
        break_when: master_connection is not failed
      # If no master is reachable, a task that needs one reports it.
      ignore_errors: true
      register: master_connection
      # The result applies to all hosts.
      run_once: true

    - name: Record the reachable master
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: decide
      vars:
        __cluster_part: survey
        __cluster_connected: "{{ master_connection.results | rejectattr('failed') | map(attribute='item') }}"
