---
# Saves a verified snapshot of etcd on a member and on the control node.
# Also saves the CAs and keys on the control node, in an encrypted archive. With cluster_remote, both also go there.
- name: Check the inventory and observe the hosts
  import_playbook: stages/observe.yml
  vars: {__cluster_needs: etcd}

- name: Save a snapshot of etcd
  import_playbook: stages/snapshot.yml

- name: Save the CAs and keys
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Save an encrypted archive
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: archive
      # They are files of the control node.
      run_once: true

- name: Send the CAs and keys to the remote, before the snapshot that needs them
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.with_remote') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # An outdated or incomplete folder must not reach the other control nodes.
    - name: Compare the CAs with the hosts
      ansible.builtin.include_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities
        apply: {check_mode: true}
      # They are files of the control node.
      run_once: true

    - name: Compare the folder with the remote
      ansible.builtin.include_role:
        name: quorate.kubernetes.pki
        tasks_from: remote
      # They are files of the control node.
      run_once: true

- name: Send the snapshot to the remote
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') if lookup('quorate.kubernetes.plan', 'cluster.with_remote') else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Send the snapshot
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: send_snapshot
      # It is a file of the control node.
      run_once: true

- name: Tell status and the alerts about the backup
  # Without one of these, there is no snapshot.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Store the records in the cluster
      quorate.kubernetes.cluster_records:
        backup: "{{ 'whole' if __pki_archived.path is defined else 'snapshot' }}"
      # They belong to the cluster.
      run_once: true

- name: Release the lock of the cluster
  import_playbook: stages/unlock.yml
