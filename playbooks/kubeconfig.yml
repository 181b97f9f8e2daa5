---
# Writes a kubeconfig for a user beside the inventory: ansible-playbook -i INVENTORY quorate.kubernetes.kubeconfig -e pki_user=alice
# -e pki_user_namespace=shop -e pki_user_role=edit also gives the user rights in a namespace.
# Usual variables: pki_user, pki_user_groups, pki_user_namespace, pki_user_role, pki_user_days
# Manual: docs/access.md#give-access-to-one-namespace
- name: Check the inventory, and read the records
  import_playbook: stages/begin.yml
  vars:
    __cluster_lock: false
    __cluster_needs: masters

- name: Find a master that can give the user rights
  import_playbook: stages/reachable_master.yml
  when: pki_user_namespace | default('') | length > 0

- name: Write the kubeconfig
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the file, and give the user rights
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: user
      # The file is on the control node, and any master can give the rights.
      run_once: true
