---
- name: Report the result of the drill
  ansible.builtin.debug:
    msg: "{{ __drill_result.statement + ([] if drill_snapshot == 'latest' else [__drill_not_recorded]) }}"

# The backup is good, so this does not fail the drill.
- name: Report a setting that a restore refuses
  ansible.builtin.debug:
    msg: Before a restore, remove etcd_log_directory from the inventory. A restore puts the write-ahead log beside the data.
  when: etcd_log_directory | default('') is truthy
