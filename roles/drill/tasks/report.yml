---
- name: Say what was proved
  ansible.builtin.debug:
    msg: "{{ __drill_result.statement + ([] if drill_snapshot == 'latest' else [__drill_not_recorded]) }}"
