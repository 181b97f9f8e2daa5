---
# Renews certificates that expire soon, with the names that they have: ansible-playbook quorate.kubernetes.renew_certificates
# -e pki_renew=all renews all of them, -e pki_renew=kubelet,etcd those of some components. --check --diff lists them.
# Usual variables: pki_renew
# Manual: docs/certificates.md#renew-certificates-now
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_needs: hosts, __cluster_playbook: {waits_for_lock: true}}

- name: Renew certificates
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    # A timer runs this playbook, perhaps before a change of the inventory was rolled out. The playbook site applies such changes.
    __pki_renew_only: true
  tasks:
    - name: Renew the certificates
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: certificates

    - name: Wait until the components use them
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: served_certificates

    - name: Report hosts that have no certificates
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: report_missing
      # One report for all hosts.
      run_once: true

    - name: Renew the kubeconfig of the administrator
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: kubeconfig
      # It is a file of the control node.
      run_once: true

- name: Release the run lock
  import_playbook: stages/unlock.yml
