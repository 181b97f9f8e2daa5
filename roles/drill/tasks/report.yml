---
- name: Report the result of the drill
  ansible.builtin.debug:
    msg: "{{ __drill_result.statement + ([] if drill_snapshot == 'latest' else [__drill_not_recorded]) }}"
