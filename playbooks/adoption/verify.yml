---
- name: Observe every host again
  import_playbook: ../stages/observe_hosts.yml
- name: Read the cluster state, if versions change
  import_playbook: ../stages/cluster_state.yml
- name: Check the hosts and versions
  import_playbook: ../stages/preflight.yml
- name: Change what still differs
  import_playbook: converge.yml
- name: Report nodes that failed
  import_playbook: ../stages/report_failures.yml
- name: Check that the run has completed its plan
  import_playbook: ../stages/verify.yml
