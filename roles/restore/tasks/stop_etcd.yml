---
- name: Stop etcd
  quorate.kubernetes.components:
    components:
      # A leader that loses its quorum meanwhile may not end for minutes. Its data is replaced anyway.
      - {name: etcd, state: absent, stop_timeout: 10}

# Snapshots have no Events of it. The plan that follows bootstraps it again.
- name: Remove the etcd for Events
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: remove_events
  when: "'etcd-events' in ansible_facts.host_observation.components"
