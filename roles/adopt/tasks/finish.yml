---
- name: Check that all nodes are adopted
  ansible.builtin.import_tasks: objects.yml
  vars:
    __adopt_objects: {state: adopted, title: Check that all nodes are adopted}
  when: not __adopt_plan.is_final
  # One cluster for all hosts.
  run_once: true

- name: Record that a rollback is no longer possible
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: staged
    stage: finishing
  when: inventory_hostname in __adopt_plan.recorded

- name: Delete the CA keys and kubeadm's credentials
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: keyless
    keep: "{{ __adopt_files.report.needed }}"
  when: inventory_hostname in __adopt_plan.recorded

- name: Delete kubeadm's DaemonSets and bootstrap tokens
  ansible.builtin.import_tasks: objects.yml
  vars:
    __adopt_objects: {state: finished, title: Delete kubeadm's DaemonSets and bootstrap tokens}
  when: __adopt_plan.recorded | length > 0
  # One cluster for all hosts.
  run_once: true
