---
# Encrypts pki and all its archives with the passphrases of the inventory: ansible-playbook quorate.kubernetes.rotate_passphrases
# It replaces no key, and restarts nothing. If the run is interrupted, run it again.
# Usual variables: rotate_former_passphrases
# Manual: docs/certificates.md#change-the-passphrases
- name: Check the inventory, take the run lock, and read the records
  import_playbook: stages/begin.yml
  vars:
    __cluster_needs: masters
    __cluster_playbook: {changes_passphrases: true}
    # A restore needs a pki with one passphrase, so an interrupted change has to be finished also if the masters are lost.
    __cluster_purpose: use
    __cluster_saves_keys: true

- name: Change the passphrases
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Encrypt the keys and the archives again
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: passphrases
      # They are files of the control node.
      run_once: true

- name: Release the run lock
  import_playbook: stages/unlock.yml
  vars:
    __unlock_next:
      - give the new passphrases to all control nodes and timers. The keys are the same as before, so run rotate_all if they may have leaked.
