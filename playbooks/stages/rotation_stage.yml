---
# One stage of a rotation. It changes the CAs or keys on the control node, and then applies them to all hosts like the playbook site.
# The hosts have to be observed just before.
- name: Change the CAs and keys on the control node
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Carry out the stage
      ansible.builtin.import_role:
        name: quorate.kubernetes.rotate
        tasks_from: stage

- name: Install binaries and certificates
  import_playbook: prepare.yml

- name: Plan the changes
  import_playbook: plan.yml

- name: Change etcd and the control plane
  import_playbook: control_plane.yml

- name: Change the nodes
  import_playbook: nodes.yml

- name: Apply pools, labels and add-ons
  import_playbook: finish.yml

- name: Check that the stage has completed its plan
  import_playbook: verify.yml
