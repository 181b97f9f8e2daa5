---
- name: Observe every host
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Observe the host
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: observe

    - name: Decide what follows from the observations
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: decide
      vars:
        __cluster_part: survey

- name: Find a reachable master, if the limit of the run leaves out all masters
  import_playbook: reachable_master.yml
