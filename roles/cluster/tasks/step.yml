---
# For a step that only some hosts of the play take. All hosts pass this task, because Ansible keeps the order of includes only then.
- name: "{{ __cluster_step.title }}"  # noqa: name[template] - the name of the step
  ansible.builtin.include_role:
    name: "{{ __cluster_step.role }}"
    tasks_from: "{{ __cluster_step.tasks }}"
  when: inventory_hostname in (__cluster_step.only or lookup('quorate.kubernetes.plan', __cluster_step.field))
