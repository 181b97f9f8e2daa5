---
- name: Check that all nodes are adopted
  ansible.builtin.import_tasks: objects.yml
  vars:
    __adopt_objects: {state: adopted, title: Check that all nodes are adopted}
  # One cluster for all hosts.
  run_once: true

- name: Write the kubeconfig
  ansible.builtin.import_role:
    name: quorate.kubernetes.pki
    tasks_from: kubeconfig
  # One cluster for all hosts.
  run_once: true

- name: Record that the cluster is adopted
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: staged
    stage: adopted
