---
# A playbook of a user of the first release. test_in_a_play.py runs it. It changes only files in the folder of the test.
- name: Check the inventory
  hosts: all
  gather_facts: false
  tasks:
    - name: Check the inventory
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check

- name: Use deprecated names
  hosts: all
  gather_facts: false
  vars:
    web: [{name: quorate-test-web, unit: "[Service]\nExecStart=/bin/true\n"}]
    view: {reachable: true, cluster_id: c, members: "{{ members }}"}
    members:
      - {name: e1, id: e1, learner: false, live: true, healthy: true, cause: "", version: 3.7.3}
      - {name: e2, id: e2, learner: false, live: true, healthy: true, cause: "", version: 3.7.3}
      - {name: e3, id: e3, learner: false, live: true, healthy: true, cause: "", version: 3.7.3}
    without_e2:
      reachable: true
      cluster_id: c
      members: "{{ [members[0], members[1] | combine({'live': false, 'healthy': false}), members[2]] }}"
    observation: "{{ ansible_facts.host_observation }}"
    nothing_new: {hosts: [], members: [], inventory: [], dead: [], etcd: [], nodes: []}
  tasks:
    - name: Load the defaults of etcd
      ansible.builtin.import_role:
        name: quorate.kubernetes.etcd
        tasks_from: options
      when: false

    - name: Load the defaults of heal
      ansible.builtin.import_role:
        name: quorate.kubernetes.heal
        tasks_from: look
      when: false

    - name: Observe the host
      quorate.kubernetes.host_facts:
        probes: ["{{ inventory_dir }}/data"]

    - name: Plan a component
      quorate.kubernetes.components:
        components: "{{ web }}"
        apply: false
        group: web
        groups: [more, ""]
      changed_when: false
      register: planned

    - name: Plan it with another step
      quorate.kubernetes.components:
        components: "{{ web }}"
        apply: false
        group: chosen
        step: join
      changed_when: false

    - name: Plan nothing
      quorate.kubernetes.components:
        components: []
        disturb: false
        group: idle
      changed_when: false

    - name: Rename a file
      quorate.kubernetes.local_aside:
        paths: ["{{ inventory_dir }}/old.txt"]
      register: renamed

    - name: Cancel the replacement of a member that runs again
      quorate.kubernetes.etcd_healing:
        directory: "{{ inventory_dir }}/heal"
        state: forgotten
        members: [e1, e3, s1]
        replaced: {e2: s1}
        views: {e1: "{{ view }}", e2: "{{ view }}", e3: "{{ view }}"}
      register: forgotten

    - name: Begin a replacement
      quorate.kubernetes.etcd_healing:
        directory: "{{ inventory_dir }}/heal"
        state: begun

    - name: Decide about the next one
      quorate.kubernetes.etcd_healing:
        directory: "{{ inventory_dir }}/heal"
        pause: "{{ item }}"
        members: [e1, e2, e3]
        spares: [s1]
        views: {e1: "{{ without_e2 }}", e2: {unreachable: true}, e3: "{{ without_e2 }}"}
      loop: [0, 3600]
      register: paused

    - name: Install programs on a refused host
      block:
        - name: Install the programs
          ansible.builtin.include_role:
            name: quorate.kubernetes.artifacts
            tasks_from: install
            apply:
              check_mode: true
      rescue:
        - name: Keep the reason
          ansible.builtin.set_fact:
            refused: "{{ ansible_failed_result.msg }}"

    - name: Decide the order of restarts
      quorate.kubernetes.rollout:
      register: order

    - name: Add the host to a group
      quorate.kubernetes.group_host:
        name: m1
        groups: [ordered]
      changed_when: false

    - name: Take long
      ansible.builtin.command: sleep 1.5
      changed_when: false

    - name: Write the results
      ansible.builtin.copy:
        dest: "{{ inventory_dir }}/results.json"
        content: "{{ results | to_json }}"
        mode: "0600"
      vars:
        results:
          variables: ["{{ etcd_snapshot_randomized_delay }}", "{{ heal_cooldown }}"]
          groups: "{{ group_names }}"
          observation: "{{ observation }}"
          order: "{{ order.steps }}"
          planned: "{{ planned }}"
          renamed: "{{ renamed }}"
          forgotten: "{{ forgotten }}"
          paused: "{{ paused.results }}"
          refused: "{{ refused }}"
          filters:
            batch_size: "{{ ['m1'] | quorate.kubernetes.batch_size(hostvars) }}"
            etcd_founding: "{{ cluster_topology | quorate.kubernetes.etcd_founding(hostvars, data=inventory_dir ~ '/data', cluster='', token='t') }}"
            etcd_removal_problem: "{{ members | quorate.kubernetes.etcd_removal_problem(['e3', 'e2']) }}"
            etcd_replacements: "{{ cluster_topology | quorate.kubernetes.etcd_replacements(hostvars, dead=['m1'], data='/data') }}"
            flannel_changes: "{{ {'Network': 'a'} | quorate.kubernetes.flannel_changes({'Network': 'b'} | to_json) }}"
            host_problems: "{{ observation | quorate.kubernetes.host_problems(kinds=['etcd'], clock_skew=-1, free_space=0, features=[]) }}"
            removal_plan: "{{ cluster_topology | quorate.kubernetes.removal_plan(**(nothing_new | combine({'hosts': ['w9']}))) }}"
            setting_changes: "{{ {'a': 1} | quorate.kubernetes.setting_changes({'a': 2} | to_json) }}"
            upgrade_findings: "{{ cluster_topology | quorate.kubernetes.upgrade_findings(hostvars) }}"
            upgrade_steps: "{{ cluster_topology | quorate.kubernetes.upgrade_steps(hostvars) }}"
