---
# Writes the checksums of upstream releases into the checksum file: ansible-playbook quorate.kubernetes.pin
# -e pin_versions=kubernetes=1.37.4,runc=1.5.4 names them. Otherwise it takes all that the inventory lacks. It contacts no host.
# Usual variables: pin_versions, pin_architectures, pin_signatures
# Manual: docs/downloads.md#checksums
- name: Check the inventory
  hosts: "{{ query('quorate.kubernetes.first_hosts', 'localhost', 'all') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check
      vars:
        __cluster_manifests: false
        __cluster_refuses: unusable
        # As in playbooks that observe, the limit must have a host, and addresses may be unknown.
        __cluster_observes: hosts

- name: Pin releases
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the checksum file
      ansible.builtin.import_role:
        name: quorate.kubernetes.pin
        tasks_from: write
      # The file is on the control node.
      run_once: true
