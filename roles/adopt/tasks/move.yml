---
# Gives __adopt_part of this host to __adopt_owner.
- name: Run the hook before_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: before_host
    hook_step: "{{ __adopt_this.hook_step }}"
  when: "'before_host' in cluster_topology.hooks"

- name: Check that the components can be stopped safely
  ansible.builtin.include_tasks: guard.yml
  when: __adopt_part != 'node' and not __adopt_was_down

- name: Find an API server that is ready
  ansible.builtin.include_tasks: find_master.yml
  when: __adopt_part == 'node'

- name: Check that kubeadm's DaemonSets exist
  ansible.builtin.import_tasks: objects.yml
  vars:
    __adopt_objects: {state: intact, title: Check that kubeadm's DaemonSets exist}
  when: __adopt_part == 'node' and __adopt_owner == 'kubeadm'

- name: Move the components, and undo that if it fails
  block:
    - name: Adopt the components
      ansible.builtin.include_tasks: to_collection.yml
      when: __adopt_owner == 'collection'

    - name: Roll the components back to kubeadm
      ansible.builtin.include_tasks: to_kubeadm.yml
      when: __adopt_owner == 'kubeadm'
  rescue:
    - name: Undo the move
      ansible.builtin.include_tasks: undo.yml

- name: Record the owner
  ansible.builtin.import_tasks: record.yml
  vars:
    __adopt_new_owner: "{{ __adopt_owner }}"

- name: Stop if containers have restarted
  ansible.builtin.fail:
    msg: >-
      This node has moved, but these containers have ended or restarted meanwhile: {{ __adopt_settled.restarted | to_json }}. The run stops, because
      other nodes might follow. 'kubectl describe pod' shows the cause. To go on, run the playbook again.
  when: __adopt_settled.restarted | length > 0
