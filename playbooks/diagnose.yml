---
# Writes one archive for a bug report or a colleague: ansible-playbook quorate.kubernetes.diagnose
# It changes nothing, and takes no lock. -e diagnose_hosts=w1,w2 adds the journals of these hosts to those of the unhealthy hosts.
# No host and no step may end the run: the archive says what it lacks.
# Usual variables: diagnose_hosts, diagnose_lines, diagnose_directory
# Manual: docs/troubleshooting.md#still-stuck
- name: Check the inventory, and read the records
  import_playbook: stages/begin.yml
  vars:
    __cluster_lock: false
    __cluster_purpose: report
    __cluster_needs: inventory
    __cluster_playbook: {ignores_maintenance: true}

- name: Observe the cluster
  hosts: "{{ lookup('quorate.kubernetes.plan', 'cluster.hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Check the settings
      ansible.builtin.import_role:
        name: quorate.kubernetes.diagnose
        tasks_from: archive
      vars: {__diagnose_state: begun}

    - name: Observe all hosts, the API and etcd
      ansible.builtin.import_role:
        name: quorate.kubernetes.status
        tasks_from: observe
      vars: {status_directory: "", status_wait: 0}
      ignore_errors: true  # noqa: ignore-errors - the archive lists the failure

    - name: Choose the unhealthy hosts
      ansible.builtin.import_role:
        name: quorate.kubernetes.diagnose
        tasks_from: archive
      vars: {__diagnose_state: chosen}

- name: Read the unhealthy hosts
  hosts: "{{ lookup('quorate.kubernetes.plan', 'diagnosis.read') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read the units and journals
      ansible.builtin.import_role:
        name: quorate.kubernetes.diagnose
        tasks_from: units

- name: Read the history
  hosts: "{{ lookup('quorate.kubernetes.plan', 'diagnosis.history') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read the records
      ansible.builtin.import_role:
        name: quorate.kubernetes.diagnose
        tasks_from: history

- name: Observe the hosts as site does
  hosts: "{{ lookup('quorate.kubernetes.plan', 'diagnosis.compare') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    __fail_on_lost_connection: true
  tasks:
    - name: Observe the host, or go on without it
      block:
        - name: Observe the host
          ansible.builtin.import_role:
            name: quorate.kubernetes.cluster
            tasks_from: observe
      rescue:
        - name: Go on without the host
          ansible.builtin.include_role:
            name: quorate.kubernetes.diagnose
            tasks_from: leave_out

- name: Begin the preview
  hosts: "{{ lookup('quorate.kubernetes.plan', 'diagnosis.compare') | reject('in', lookup('quorate.kubernetes.plan', 'run.failed')) | list }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  check_mode: true
  diff: false
  vars:
    __cluster_phase: preview
  tasks:
    - name: Check the CAs, and compare workers with the same settings
      ansible.builtin.import_role:
        name: quorate.kubernetes.diagnose
        tasks_from: survey

# As the stage preview, which ends the run at the first failure.
- name: Preview what site would change
  hosts: "{{ lookup('quorate.kubernetes.steps', 'preview_hosts', 'preview_cluster', want='hosts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  check_mode: true
  diff: false
  vars:
    __cluster_phase: preview
    __cluster_mode: own
    __fail_on_lost_connection: true
  tasks:
    - name: Compare the host, or go on without it
      block:
        - name: Compare the host
          ansible.builtin.import_tasks: tasks/steps.yml
          vars: {__cluster_stages: [preview_hosts]}
      rescue: &leave_out
        - name: Go on without the host
          ansible.builtin.include_role:
            name: quorate.kubernetes.diagnose
            tasks_from: leave_out

    - name: Decide what happens to each host
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: preview_changes
      # One plan for all hosts.
      run_once: true
      # The archive lists the failure.
      ignore_errors: true
      register: __diagnose_changes

    - name: Compare the cluster-wide objects, or go on without them
      block:
        - name: Compare the cluster-wide objects
          ansible.builtin.import_tasks: tasks/steps.yml
          vars: {__cluster_stages: [preview_cluster]}
      rescue: *leave_out

    # If a task with run_once fails, Ansible marks all other hosts as failed, also after a rescue.
    - name: Keep the exit code for the archive
      ansible.builtin.meta: clear_host_errors

- name: Write the archive
  hosts: localhost:all
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Write the archive
      ansible.builtin.import_role:
        name: quorate.kubernetes.diagnose
        tasks_from: archive
      vars: {__diagnose_state: written}
