---
# With --start-at-task none of the earlier checks has run.
- name: Check that the run started from its beginning
  ansible.builtin.assert:
    that: cluster_topology is defined
    fail_msg: "Nothing was changed, because the checks before this task have not run. Run the playbook from its beginning."
    quiet: true

- name: Reset the host
  quorate.kubernetes.host_reset:
    delete_data: "{{ reset_delete_data }}"
    grace_period: "{{ reset_grace_period }}"
    runtime_directories: "{{ reset_runtime_directories | quorate.kubernetes.as_list }}"
    storage_directory: "{{ __reset_storage_directory }}"
    volume_paths: "{{ __reset_api_volumes.get(inventory_hostname | quorate.kubernetes.node_name, []) | map(attribute='path') | list }}"
  register: reset_result

- name: Report where data was backed up
  ansible.builtin.debug:
    msg: "{{ reset_result.backed_up }}"
  when: reset_result.backed_up | length > 0
