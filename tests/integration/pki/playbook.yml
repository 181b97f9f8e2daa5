---
# Runs the role pki like the playbooks of the collection, for one host that is etcd member, master and worker.
- name: Set the topology
  hosts: localhost:m1
  gather_facts: false
  tasks:
    - name: Set the topology
      ansible.builtin.set_fact:
        cluster_topology:
          run: "{{ run }}"
          name: kubernetes
          label: ""
          directory: "{{ hostvars.m1.inventory_dir }}"
          masters: [m1]
          nodes: [m1]
          in_use: [m1]
          network: {pki_kinds: [kube_proxy, flannel_kubernetes]}
          api:
            names: [kubernetes, localhost]
            addresses: [10.96.0.1, 127.0.0.1]
            endpoint: "https://192.0.2.1:6443"
            has_own_endpoint: false
            servers: {m1: "https://192.0.2.1:6443"}
          hosts:
            m1:
              name: "{{ node | default('m1') }}"
              address: "{{ address | default('192.0.2.1') }}"
              address_ipv6: ""
              kinds: [etcd, master, worker, node]

- name: Observe the host
  hosts: m1
  gather_facts: false
  tasks:
    - name: Observe the host
      quorate.kubernetes.host_facts:
      changed_when: false

- name: Create the CAs
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Create the CAs
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities

- name: Install the certificates
  hosts: m1
  gather_facts: false
  tasks:
    - name: Install the certificates
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: certificates

- name: Create the kubeconfig files
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Write the kubeconfig files
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: kubeconfig

    - name: Read the secrets like the role masters
      ansible.builtin.assert:
        that:
          - (lookup('quorate.kubernetes.pki_secret', 'encryption_keys', **store))[0].name is string
          - lookup('quorate.kubernetes.pki_secret', 'service_account_key', **store) is string
          - ansible_facts.pki_authorities.service_account.trusted is string
        quiet: true
      vars:
        store: {pki_directory: "{{ inventory }}/pki", passphrase: "{{ pki_passphrase }}"}
