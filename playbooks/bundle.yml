---
# Writes one archive with all that an inventory needs in an air gap: ansible-playbook quorate.kubernetes.bundle
# It contacts no host of the cluster, and needs pip and skopeo.
# Usual variables: bundle_file, bundle_architectures, bundle_versions, bundle_images, bundle_package_hosts, bundle_python
# Manual: docs/downloads.md#install-offline-in-an-air-gap
- name: Check the inventory
  import_playbook: stages/check_settings.yml

- name: Write the bundle
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  run_once: true  # noqa: run-once[play] - one archive for all hosts
  tasks:
    - name: Prepare the bundle
      ansible.builtin.import_role:
        name: quorate.kubernetes.bundle
        tasks_from: prepare

    - name: Download the packages of the distributions
      ansible.builtin.import_role:
        name: quorate.kubernetes.bundle
        tasks_from: packages

    - name: Write the archive
      ansible.builtin.import_role:
        name: quorate.kubernetes.bundle
        tasks_from: write
