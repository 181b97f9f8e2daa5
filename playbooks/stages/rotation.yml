---
- name: Check the inventory and observe the hosts
  import_playbook: observe.yml
  vars:
    __cluster_installs: true
    __cluster_manifests: true
    __cluster_refuses: no_start
    # The passphrase may be lost together with pki. The run then ends without a backup, and says so.
    __cluster_saves_keys: "{{ rotate_lost | default('none') == 'none' }}"
    __cluster_playbook: {needs_all_hosts: true}

- name: Read the cluster state, if versions change
  import_playbook: cluster_state.yml

- name: Check the hosts and versions
  import_playbook: preflight.yml

# Old and new are accepted before the new one is used. And the old one is refused only after nothing needs it any more.
- name: Accept the new CAs and keys beside the old ones
  import_playbook: rotation_stage.yml
  vars:
    __rotate_stage: add
    # The next stage replaces all certificates. So a CA without a key has nothing to sign here, and can be replaced too.
    pki_renew_before_days: 1

- name: Observe the hosts again
  import_playbook: observe_hosts.yml
  when: rotate_until | default('drop') != 'add'

- name: Use the new CAs and keys
  import_playbook: rotation_stage.yml
  vars:
    __rotate_stage: use
  when: rotate_until | default('drop') != 'add'

- name: Check that all components use their new certificates
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') if rotate_until | default('drop') == 'drop' else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the served certificates with their files
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: served_certificates

- name: Find out which resources have encrypted values in etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') if rotate_until | default('drop') == 'drop' else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the values
      ansible.builtin.import_role:
        name: quorate.kubernetes.rotate
        tasks_from: encryption_keys
      # Any member has them all.
      run_once: true

- name: Check what still needs the old CAs and keys, and encrypt with the new key
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') if rotate_until | default('drop') == 'drop' else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Find pods that trust only the old CA
      ansible.builtin.import_role:
        name: quorate.kubernetes.rotate
        tasks_from: api_clients
      # Any master can list all pods.
      run_once: true

    - name: Find tokens that the old key signed
      ansible.builtin.import_role:
        name: quorate.kubernetes.rotate
        tasks_from: tokens
      # Any master can list all Secrets.
      run_once: true

    - name: Encrypt all stored objects again
      ansible.builtin.import_role:
        name: quorate.kubernetes.rotate
        tasks_from: encrypt
      # Any master can do it.
      run_once: true

- name: Check that new machines of pools know the new CA
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.pool_master') if rotate_until | default('drop') == 'drop' else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the user data
      ansible.builtin.include_role:
        name: quorate.kubernetes.pools
        tasks_from: check_user_data

- name: Check which keys still encrypt values in etcd
  hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.etcd') if rotate_until | default('drop') == 'drop' else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the values
      ansible.builtin.import_role:
        name: quorate.kubernetes.rotate
        tasks_from: encryption_keys
      # Any member has them all.
      run_once: true

- name: Observe the hosts again
  import_playbook: observe_hosts.yml
  when: rotate_until | default('drop') == 'drop'

- name: Stop accepting the old CAs and keys
  import_playbook: rotation_stage.yml
  vars:
    __rotate_stage: drop
  when: rotate_until | default('drop') == 'drop'

- name: Remove the old CAs from extension API servers
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') if rotate_until | default('drop') == 'drop' else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Update the CAs for extension API servers
      ansible.builtin.import_role:
        name: quorate.kubernetes.rotate
        tasks_from: extension_authorities
      # Any master can do it.
      run_once: true

- name: Finish the rotation
  # All hosts, because none may have missed a stage.
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Record the end, and report the remaining steps
      ansible.builtin.import_role:
        name: quorate.kubernetes.rotate
        tasks_from: end
      # One end for all hosts.
      run_once: true
