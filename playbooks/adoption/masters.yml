---
# __adopt_owner gets them.
- name: Move the control plane and etcd, one master at a time
  hosts: "{{ __adopt_first['__adopt_decided'].adoption.masters if lookup('quorate.kubernetes.plan', 'survey.hosts') and not ansible_check_mode else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  max_fail_percentage: 0
  vars:
    __fail_on_lost_connection: true
    # A play has no variables of hosts before it has hosts.
    __adopt_first: "{{ hostvars[lookup('quorate.kubernetes.plan', 'cluster.masters') | first] }}"
  tasks:
    - name: Move the control plane and etcd in turn
      ansible.builtin.include_role:
        name: quorate.kubernetes.adopt
        tasks_from: move
      loop: "{{ __adopt_decided.adoption.parts[inventory_hostname] }}"
      loop_control:
        loop_var: __adopt_part
