---
# The playbook reboot sets __workers_reboots. It does not change the version, and stops all containers, which a restart of kubelet does not.
- name: Uncordon the node
  quorate.kubernetes.node:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ workers_pki_directory }}"
    pki_passphrase: "{{ workers_pki_passphrase }}"
    name: "{{ __workers_self.name }}"
    # For a host that is out for maintenance, the task only waits.
    state: "{{ 'present' if inventory_hostname in cluster_topology.maintenance and not __workers_ends_maintenance else 'uncordoned' }}"
    # A node that had no CNI before would not become ready. The stage finish may bring it.
    wait_ready: "{{ [] if inventory_hostname in lookup('quorate.kubernetes.plan', 'survey.without_network') else [__workers_self.name] }}"
    wait_version: "{{ '' if __workers_reboots else cluster_topology.versions.kubernetes }}"
    # Ignore the status from before the restart of kubelet.
    wait_since: "{{ __workers_restarted }}"
    wait_pods: "{{ workers_drained.daemonset_pods | default([]) }}"
    wait_pods_since: "{{ __workers_restarted if __workers_reboots else __workers_pods_ended.ended_at | default(0) }}"
    wait_timeout: "{{ workers_ready_timeout }}"
  # The certificate of this task may change every node, so no worker gets it.
  delegate_to: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"
  vars:
    __workers_restarted: "{{ (ansible_facts.host_observation.restarts.kubelet | default({})).at | default(0) }}"
