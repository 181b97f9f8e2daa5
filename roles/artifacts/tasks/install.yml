---
- name: "Put the missing binaries on the {{ 'host' if artifacts_state == 'present' else 'control node' }}"
  quorate.kubernetes.from_definition:
    part: binaries
    module: artifacts
    arguments:
      state: "{{ artifacts_state }}"
      proxy: "{{ container_runtime_proxy | default({}) | quorate.kubernetes.as_declared('container_runtime_proxy') }}"
  register: __artifacts_result
