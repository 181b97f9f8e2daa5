---
# The drain has done this, unless the host does not answer, or upgrade_drain is false.
- name: Cordon the node
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    name: "{{ cluster_topology.hosts[__maintenance_host].name }}"
    state: cordoned
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  when: __maintenance_host in cluster_topology.nodes and __maintenance_host not in lookup('quorate.kubernetes.plan', 'order.drain_nodes')

- name: Record that the host is out
  quorate.kubernetes.step:
    run: _plan/_maintenance/_maintenance_record_step.py
    hosts: ["{{ __maintenance_host }}"]
    state: present

- name: Note that the host may be shut down
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    done: ["{{ __maintenance_out if __maintenance_has_answered else __maintenance_silent }}"]
    next: ["{{ __maintenance_return }}"]
    state: noted
  run_once: true
  when: not ansible_check_mode  # a preview allows nothing
