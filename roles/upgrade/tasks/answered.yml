---
# Deprecated. It turns registered results of an unreachable host into a failed task, so that a rescue section runs.
- name: Fail if the host was unreachable
  ansible.builtin.assert:
    that: __upgrade_unreachable | length == 0
    fail_msg: "{{ inventory_hostname }} is unreachable: {{ __upgrade_unreachable | map(attribute='msg', default='') | join(' ') }}"
    quiet: true
  vars:
    __upgrade_unreachable: "{{ __upgrade_answers | selectattr('unreachable', 'defined') | selectattr('unreachable') | list }}"
