---
- name: Stop if too many nodes have failed
  ansible.builtin.include_role:
    name: quorate.kubernetes.upgrade
    tasks_from: stop_after_failures
  when: >-
    lookup('quorate.kubernetes.plan', 'run.failed_nodes') | length > 0 or lookup('quorate.kubernetes.plan', 'run.has_failed_canary')
    or ansible_play_hosts | length < ansible_play_hosts_all | length

- name: End the play if the window has ended
  ansible.builtin.include_role:
    name: quorate.kubernetes.cluster
    tasks_from: begin_batch
  when: lookup('quorate.kubernetes.plan', 'cluster.has_window')

- name: Change the hosts whose turn it is
  ansible.builtin.include_tasks: change_host.yml
  when: inventory_hostname in __cluster_turn
