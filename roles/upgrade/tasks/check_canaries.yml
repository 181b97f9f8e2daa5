---
# The plan has only the canaries that their own hosts have reported.
- name: Read which nodes are canaries
  quorate.kubernetes.cluster_info:
    servers: "{{ cluster_topology.api.servers }}"
    pki_directory: "{{ upgrade_pki_directory }}"
    pki_passphrase: "{{ upgrade_pki_passphrase }}"
    gather: [nodes]
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  register: __upgrade_read

- name: Stop if the nodes could not be read
  ansible.builtin.fail:
    msg: >-
      No further node was changed, because the run cannot tell whether a canary has yet to pass its test: {{ __upgrade_read.unread | join('; ') }}.
      Repair the API, and run the same command again.
  when:
    - __upgrade_read.unread | length > 0
    - not ansible_check_mode  # it has not started API servers that are down

- name: Stop if the run cannot test a canary
  ansible.builtin.fail:
    msg: >-
      No further node was changed, because the canary {{ __upgrade_untested | join(', ') }} has not passed the smoke test, and stays cordoned.
      This run cannot test it: the host was unreachable, has failed, or could not read its Node. The upgrade may be the cause.
      If it is still broken, repair it, such as by a run with --limit {{ __upgrade_untested | join(',') }}. Then run the same command again.
      To go on without the test, add --limit 'all:!{{ __upgrade_untested | join(':!') }}'. See docs/upgrades.md#the-canary-fails.
  vars:
    __upgrade_untested: "{{ lookup('quorate.kubernetes.call', '_plan/_run/_run_plan.py:list_untested_canaries', __upgrade_read.canaries) }}"
    __upgrade_restarting: "{{ lookup('quorate.kubernetes.plan', 'order.restart_nodes.hosts') }}"
  when:
    - __upgrade_untested | length > 0
    # A run that restarts no other node may repair the canary.
    - not (__upgrade_allows_repair and __upgrade_restarting is subset(__upgrade_untested))
