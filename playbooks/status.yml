---
# Reports whether the cluster is healthy, what is broken, and what to do: ansible-playbook quorate.kubernetes.status
# It changes nothing. The exit code is 2 if something is broken, or if the API or etcd cannot be asked.
# -e status_wait=300 waits for up to 300 seconds until nothing is broken.
# Usual variables: status_wait, status_directory
# Manual: docs/health.md
- name: Check the inventory, and read the records
  import_playbook: stages/begin.yml
  vars:
    __cluster_lock: false
    __cluster_purpose: report
    __cluster_needs: inventory

- name: Observe the cluster
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Observe all hosts, the API and etcd
      ansible.builtin.import_role:
        name: quorate.kubernetes.status
        tasks_from: observe

    - name: Repeat the checks until nothing is broken
      ansible.builtin.include_role:
        name: quorate.kubernetes.status
        tasks_from: wait
      # Only if something is broken and status_wait is set.
      when: status_found.again

- name: Decide the exit code
  # localhost comes first, so the recap does not name a healthy host as failed. With --limit, it is the first host of the run.
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Fail if something is broken
      ansible.builtin.import_role:
        name: quorate.kubernetes.status
        tasks_from: verdict
