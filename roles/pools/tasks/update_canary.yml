---
- name: Update the canary, or say why it has failed
  block:
    - name: Update and test the node
      ansible.builtin.import_tasks: update_batch.yml
  # An autoscaler may delete it during any of these tasks, above all once it is drained.
  rescue:
    - name: Read whether the canary still exists
      quorate.kubernetes.nodes_info:
        server: "{{ __pools_server }}"
        pki_directory: "{{ pools_pki_directory }}"
        pki_passphrase: "{{ pools_pki_passphrase }}"
      register: __pools_remaining

    - name: Stop if the canary was deleted
      ansible.builtin.fail:
        msg: >-
          No further node was changed, because the canary {{ __pools_batch[0] }} was deleted before its test was complete.
          An autoscaler may have removed it as unused, or because the upgrade broke it.
          Run upgrade again with -e upgrade_canary=true, which tests another node of the pool.
      when: __pools_batch[0] not in __pools_remaining.nodes | map(attribute='name')

    - name: Stop because the canary has failed
      ansible.builtin.fail:
        # The summary shows only the last failure of a host.
        msg: "{{ ansible_failed_result.msg | default('The run stops. The errors are listed above.') }}"
