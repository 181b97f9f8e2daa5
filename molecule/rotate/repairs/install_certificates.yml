---
# Installs the certificates and CA bundles of the directory rotated_pki, and restarts nothing.
- name: Observe the hosts
  import_playbook: quorate.kubernetes.stages.observe

- name: Install the certificates
  hosts: masters:workers
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    # Only now, because a run refuses a pki that is several stages ahead of the masters.
    - name: Put the rotated CAs into pki
      ansible.builtin.command:
        argv: [cp, -a, "{{ rotated_pki }}/.", "{{ cluster_topology.directory }}/pki"]
      changed_when: true
      delegate_to: localhost
      vars: {ansible_become: false}
      # All hosts share the directory.
      run_once: true

    - name: Install the certificates
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: certificates
