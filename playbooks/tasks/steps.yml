---
# Takes the steps that ../files/steps.yml lists for __cluster_stages. The lookup steps describes the values of __cluster_mode.
- name: Run the steps of the plan
  ansible.builtin.include_role:
    name: "{{ __cluster_step.includes.role }}"
    tasks_from: "{{ __cluster_step.includes.tasks }}"
  loop: "{{ lookup('quorate.kubernetes.steps', *__cluster_stages, want=__cluster_mode) }}"
  loop_control:
    loop_var: __cluster_step
    label: "{{ __cluster_step.title }}"
  vars:
    __etcd_instance: "{{ __cluster_step.instance }}"
  # Such steps work for all hosts of the play.
  run_once: "{{ __cluster_mode == 'once' }}"
