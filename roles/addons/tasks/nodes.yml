---
- name: Label the nodes, and leave out a few workers that are not ready
  block:
    - name: Label the nodes and wait until they are ready
      quorate.kubernetes.node:
        server: "{{ cluster_topology.api.local }}"
        pki_directory: "{{ addons_pki_directory }}"
        pki_passphrase: "{{ addons_pki_passphrase }}"
        nodes: "{{ __addons_nodes }}"
        state: "{{ __addons_state }}"
        # A preview leaves out no worker that is NotReady, because the run may still repair it.
        wait_ready: "{{ __addons_node_names if __addons_waits and __cluster_phase is not defined else [] }}"
        wait_timeout: "{{ addons_ready_timeout }}"
      # The certificate of this task may change every node, so no worker gets it.
      delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
      register: __addons_ready
  rescue:
    - name: Fail, unless the run can go on without these workers
      ansible.builtin.fail:
        msg: "{{ __addons_ready.msg }}"
      when: not __addons_goes_on

    - name: Leave out the workers that are not ready
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: workers_left_out
        __cluster_reason: "{{ __addons_ready.not_ready[cluster_topology.hosts[item].name] }}"
      loop: "{{ __addons_late }}"
      changed_when: false
