---
- name: Stop etcd
  quorate.kubernetes.components:
    components:
      # A leader that loses its quorum meanwhile may not end for minutes. Killing it loses no acknowledged write.
      - {name: etcd, state: absent, stop_timeout: 10}

- name: Stop the etcd for Events
  quorate.kubernetes.components:
    components:
      - {name: etcd-events, state: absent, stop_timeout: 10}
  when: "'etcd-events' in ansible_facts.host_observation.components"
