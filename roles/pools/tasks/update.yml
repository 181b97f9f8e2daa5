---
- name: Publish the pools
  ansible.builtin.import_tasks: publish.yml

- name: Update the nodes
  ansible.builtin.include_tasks: update_nodes.yml
  when: __pools_can_ask and __pools_releases
