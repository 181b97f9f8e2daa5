---
# If the etcd for Events is given up because it has lost its quorum, no API server is ready. The restart of one that is not makes nothing worse.
# Likewise if a trial is rolled back because its API servers fail.
- name: Ask whether this API server is ready
  quorate.kubernetes.api_servers_info:
    servers: {own: "{{ __masters_local }}"}
  when: lookup('quorate.kubernetes.plan', 'survey.former_events') | length > 0 or cluster_topology.trial.request == 'rollback'
  register: __masters_own
