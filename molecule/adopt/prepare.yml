---
- name: Build the cluster to adopt
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Remove what the tests have kept of the previous cluster
      ansible.builtin.file:
        path: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/{{ item }}"
        state: absent
      loop: [adopted, kept]

    - name: Run kubeadm
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, lab, kubeadm, --inventory, "{{ playbook_dir }}/inventory"]
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true
