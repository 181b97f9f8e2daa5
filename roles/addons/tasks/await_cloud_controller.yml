---
- name: Wait until the cloud controller manager is ready
  ansible.builtin.import_tasks: cloud_controller.yml
  vars: {__addons_waits_for_cloud: true}
