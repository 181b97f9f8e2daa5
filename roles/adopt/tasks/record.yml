---
# Before the record, so that the next run repeats it after a failure.
- name: Run the hook after_host
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: run_hook
  vars:
    __cluster_hook: after_host
    hook_step: "{{ __adopt_this.hook_step }}"
  when: "'after_host' in cluster_topology.hooks"

- name: Record who runs {{ __adopt_this.name }}
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: settled
    part: "{{ __adopt_part }}"
    owner: "{{ __adopt_new_owner }}"
  register: __adopt_settled
