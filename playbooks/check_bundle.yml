---
# Checks that a bundle is intact, and has all that an inventory needs: ansible-playbook quorate.kubernetes.check_bundle
# It contacts no host, and needs no Internet access.
# Usual variables: bundle_file
# Manual: docs/downloads.md#install-offline-in-an-air-gap
- name: Check the inventory
  import_playbook: stages/check_settings.yml

- name: Check the bundle
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  run_once: true  # noqa: run-once[play] - one archive for all hosts
  tasks:
    - name: Check the archive
      ansible.builtin.import_role:
        name: quorate.kubernetes.bundle
        tasks_from: check
