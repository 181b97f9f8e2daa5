---
# __adopt_owner gets them.
- name: Move the nodes, masters first and one at a time, then workers in batches
  hosts: "{{ __adopt_first['__adopt_decided'].adoption.nodes if lookup('quorate.kubernetes.plan', 'survey.hosts') and not ansible_check_mode else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: >-
    {{ [1] * __adopt_first['__adopt_decided'].adoption.alone + [1 if __adopt_batch == 'auto' else __adopt_batch]
    if lookup('quorate.kubernetes.plan', 'survey.hosts') else [1] }}
  max_fail_percentage: 0
  vars:
    __fail_on_lost_connection: true
    __adopt_batch: "{{ __adopt_first.workers_batch | default('auto') }}"
    # A play has no variables of hosts before it has hosts.
    __adopt_first: "{{ hostvars[lookup('quorate.kubernetes.plan', 'cluster.masters') | first] }}"
  tasks:
    - name: Move the node
      ansible.builtin.include_role:
        name: quorate.kubernetes.adopt
        tasks_from: move
      vars:
        __adopt_part: node
