---
- name: Read the nodes again
  ansible.builtin.import_tasks: nodes.yml

- name: Check that no finalizer keeps a node
  ansible.builtin.assert:
    that: __remove_kept | length == 0
    fail_msg: >-
      The API still has the nodes {{ __remove_names | join(', ') }}, because nothing has removed the finalizers
      {{ __remove_kept | map(attribute='finalizers') | flatten | unique | join(', ') }}. Start the controller that has set them.
      If it is gone for good, remove them: kubectl patch node {{ __remove_names | join(' ') }} --type=merge --patch='{"metadata": {"finalizers": null} }'
    quiet: true
  vars:
    __remove_kept: "{{ __remove_remaining_nodes | selectattr('finalizers', 'defined') | list }}"
    __remove_names: "{{ __remove_kept | map(attribute='name') | list }}"

- name: Check that the nodes have left
  ansible.builtin.assert:
    that: __remove_remaining_nodes | length == 0
    fail_msg: >-
      The nodes {{ __remove_remaining_nodes | map(attribute='name') | join(', ') }} were deleted, and a kubelet has registered them again.
      Stop it, or switch its machine off. Then run the same command again.
    quiet: true
