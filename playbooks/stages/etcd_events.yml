---
# The plays of the stage etcd again, for the etcd for Events. It comes before the API servers, which do not start without it.
- name: Bootstrap the etcd for Events with all its members
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.bootstrap_events') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars: {__etcd_instance: events}
  tasks:
    - name: Bootstrap etcd
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: bootstrap

- name: Start members of the etcd for Events that do not run
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.start_events') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars: {__etcd_instance: events}
  tasks:
    - name: Start the member
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: start

- name: Join members to the etcd for Events, one at a time
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.join_events.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  vars: {__etcd_instance: events}
  tasks:
    - name: Join the cluster
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: join

- name: Prepare the etcd for Events for an older minor version
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.restart_events.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars: {__etcd_instance: events}
  tasks:
    - name: Prepare the downgrade
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: downgrade
      # It is prepared for the whole cluster.
      run_once: true

- name: Restart members of the etcd for Events, one at a time
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.restart_events.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  vars: {__etcd_instance: events}
  tasks:
    - name: Restart the member, or report why it failed
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Run the hook before_host
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: hook
          vars:
            __cluster_hook: before_host
            hook_step: restart_events

        - name: Restart the member
          ansible.builtin.include_role:
            name: quorate.kubernetes.etcd
            tasks_from: restart

        - name: Run the hook after_host
          ansible.builtin.include_role:
            name: quorate.kubernetes.cluster
            tasks_from: hook
          vars:
            __cluster_hook: after_host
            hook_step: restart_events
      rescue:
        - name: Report the failure
          ansible.builtin.include_role:
            name: quorate.kubernetes.upgrade
            tasks_from: report_failure

- name: Keep nodes out of the etcd for Events
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.protect_events') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Require a user
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: protect_events
      # The users belong to the cluster, so any member may write them.
      run_once: true
