---
# __adopt_owner gets them.
- name: Move the nodes, masters first and one at a time, then workers in batches
  hosts: "{{ __adopt_first['__adopt_decided'].adoption.nodes if lookup('quorate.kubernetes.plan', 'survey.hosts') and not ansible_check_mode else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: >-
    {{ [1] * __adopt_first['__adopt_decided'].adoption.alone + [__adopt_first.workers_batch | default(1)]
    if lookup('quorate.kubernetes.plan', 'survey.hosts') else [1] }}
  max_fail_percentage: 0
  vars:
    __fail_on_lost_connection: true
    # A play has no variables of hosts before it has hosts.
    __adopt_first: "{{ hostvars[lookup('quorate.kubernetes.plan', 'cluster.masters') | first] }}"
  tasks:
    - name: Move the node
      ansible.builtin.include_role:
        name: quorate.kubernetes.adopt
        tasks_from: move
      vars:
        __adopt_part: node
