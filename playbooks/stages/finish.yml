---
- name: Finish the nodes
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Write the kubeconfig of the administrator
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: kubeconfig
      # It is a file of the control node. It comes first, because you need it to find out why a node does not become ready.
      run_once: true

    - name: Label the nodes and wait for them
      ansible.builtin.import_role:
        name: quorate.kubernetes.addons
        tasks_from: nodes
      # One request for all nodes of this run.
      run_once: true

- name: Start the CNI of the inventory
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.own_network_masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Apply its objects
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: network
      # They belong to the cluster, so any master may apply them.
      run_once: true

# After the labels, by which its pods choose the masters. Before the objects of the inventory, whose pods need initialized nodes.
- name: Start the cloud controller manager
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.cloud_masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Apply its objects
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: cloud_controller
      # They belong to the cluster, so any master may apply them.
      run_once: true

- name: Hand the nodes over to the cloud controller manager
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.cloud_nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Have the nodes initialized
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: cloud_nodes
      # One request for all nodes of this run.
      run_once: true

- name: Wait for the CNI of the inventory
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.own_network_nodes') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Wait for the nodes
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: await_network
      # One request for all nodes of this run.
      run_once: true

- name: Finish the cluster
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.masters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # After the nodes, because pods of add-ons need a node that is ready.
    - name: Apply the add-ons
      ansible.builtin.import_role:
        name: quorate.kubernetes.addons
        tasks_from: apply
      # They belong to the cluster, so any master may apply them.
      run_once: true
