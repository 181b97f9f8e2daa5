---
# First, because API servers without pools would refuse their nodes.
- name: Delete the pools that the inventory no longer has
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.any_pool_master') if lookup('quorate.kubernetes.plan', 'survey.former_pools') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check that they have no nodes, and delete them
      ansible.builtin.include_role:
        name: quorate.kubernetes.pools
        tasks_from: delete

- name: Start control planes that do not run
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.start_control_plane') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Start the control plane
      ansible.builtin.include_role:
        name: quorate.kubernetes.masters
        tasks_from: start

# If the load balancers listed only masters that are about to restart, the API would go down.
- name: Add new masters to the load balancers
  # Only if masters start while others restart.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.add_masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Update the load balancer
      ansible.builtin.include_role:
        name: quorate.kubernetes.load_balancer
        tasks_from: servers

- name: Restart API servers, one at a time
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.restart_api_servers.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Restart the API server, or report why it failed
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Restart the API server
          ansible.builtin.include_role:
            name: quorate.kubernetes.masters
            tasks_from: restart_api_server
      rescue:
        - name: Report the failure
          ansible.builtin.include_role:
            name: quorate.kubernetes.upgrade
            tasks_from: report_failure

- name: Remove the etcd for Events, which no API server uses any more
  hosts: "{{ lookup('quorate.kubernetes.plan', 'changes.remove_events') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove the member
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: remove_events

- name: Restart controllers that do not lead, one master at a time
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.restart_controllers.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Restart the controllers, or report why it failed
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Restart the controllers
          ansible.builtin.include_role:
            name: quorate.kubernetes.masters
            tasks_from: restart_controllers
      rescue:
        - name: Report the failure
          ansible.builtin.include_role:
            name: quorate.kubernetes.upgrade
            tasks_from: report_failure

# Their leadership moves once, to a controller that was restarted before.
- name: Restart the leading controllers
  hosts: "{{ lookup('quorate.kubernetes.plan', 'order.restart_leading_controllers.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Restart the leading controllers, or report why it failed
      vars:
        __fail_on_lost_connection: true
      block:
        - name: Restart the leading controllers
          ansible.builtin.include_role:
            name: quorate.kubernetes.masters
            tasks_from: restart_leading_controllers
      rescue:
        - name: Report the failure
          ansible.builtin.include_role:
            name: quorate.kubernetes.upgrade
            tasks_from: report_failure

- name: Apply the access rules that the nodes need
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Apply the access rules
      ansible.builtin.import_role:
        name: quorate.kubernetes.addons
        tasks_from: access
      # They belong to the cluster, so any master may apply them.
      run_once: true
