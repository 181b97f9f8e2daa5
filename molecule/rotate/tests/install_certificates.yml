---
# Installs the certificates and CA bundles of pki_directory, and restarts nothing.
- name: Observe the hosts
  import_playbook: quorate.kubernetes.stages.observe

- name: Install the certificates
  hosts: masters:workers
  gather_facts: false
  tasks:
    - name: Install the certificates
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: certificates
