---
- name: Read the nodes again
  ansible.builtin.import_tasks: nodes.yml

- name: Check that the nodes have left
  ansible.builtin.assert:
    that: __remove_left | length == 0
    fail_msg: "The run has not completed its plan: the API still has the nodes {{ __remove_left | join(', ') }}. Run the same command again."
    quiet: true
  vars:
    __remove_left: "{{ remove_nodes.nodes | map(attribute='name') | select('in', remove_plan.deleted | map(attribute='name') | list) | list }}"
