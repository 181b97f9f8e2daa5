---
- name: Stop if a node that should take pods has not started
  ansible.builtin.fail:
    msg: No node was drained, because {{ __addons_failed | join(', ') }} did not start. Correct the errors above, and run the same command again.
  vars:
    __addons_failed: "{{ lookup('quorate.kubernetes.plan', 'changes.start_kubelet') | select('in', groups.get('workers_left_out', [])) | list }}"
  when: __addons_failed | length > 0

# Taints that come and labels that go wait for the stage finish.
- name: Add labels, remove taints, and wait for the started nodes
  ansible.builtin.import_tasks: nodes.yml
  vars:
    __addons_state: room
    __addons_awaited: "{{ __addons_started }}"
    __addons_waits: true

# They have a taint until then.
- name: Have the cloud controller manager initialize the started nodes
  when: __addons_started | length > 0 and inventory_hostname in lookup('quorate.kubernetes.plan', 'cluster.cloud_masters')
  block:
    - name: Start the cloud controller manager
      ansible.builtin.include_tasks: cloud_controller.yml

    - name: Wait for the nodes
      ansible.builtin.include_tasks: cloud_nodes.yml
      vars:
        __addons_hosts: "{{ __addons_started }}"
