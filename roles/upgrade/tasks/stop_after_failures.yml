---
- name: Check the nodes that have failed so far
  vars:
    # Ansible has dropped these from the play.
    __upgrade_lost: "{{ ansible_play_hosts_all | reject('in', ansible_play_hosts) | list }}"
    # record_failure.yml adds the others to this group.
    __upgrade_failed: "{{ (groups.get('nodes_failed', []) + __upgrade_lost) | unique }}"
  block:
    - name: Stop if the canary has failed
      ansible.builtin.fail:
        msg: |-
          No further node was changed, because the canary has failed.
          {{ (__upgrade_failed + lookup('quorate.kubernetes.plan', 'left_out')) | quorate.kubernetes.failure_report(hostvars) }}
      vars: {__cluster_names_hosts: true}
      when: lookup('quorate.kubernetes.plan', 'run.has_failed_canary')

    - name: Stop if too many nodes have failed
      ansible.builtin.assert:
        that: __upgrade_failed | length <= upgrade_max_failures | int
        fail_msg: |-
          No further node was changed, because {{ __upgrade_failed | length }} failed and upgrade_max_failures is {{ upgrade_max_failures }}.
          {{ __upgrade_failed | quorate.kubernetes.failure_report(hostvars) }}
        quiet: true
      vars: {__cluster_names_hosts: true}
      when: __upgrade_failed | length > 0

    - name: Stop if a hook on a failed node has brought facts that shadow variables
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: check_facts
      when: __upgrade_failed | length > 0 and cluster_topology.hooks | length > 0
