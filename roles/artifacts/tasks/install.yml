---
- name: "Put the missing binaries on the {{ 'host' if artifacts_state == 'present' else 'control node' }}"
  quorate.kubernetes.from_definition:
    part: binaries
    module: artifacts
    arguments:
      state: "{{ artifacts_state }}"
      group: "{{ __artifacts_group if artifacts_state == 'fetched' else '' }}"
  register: __artifacts_result
  # Joining a group is no change.
  changed_when: artifacts_state == 'present' and __artifacts_result is changed
