---
- name: Compare the etcd for Events with its definition
  vars:
    __etcd_instance: events
    __etcd_wanted: "{{ 'etcd_events' in __etcd_self.kinds }}"
  block:
    - name: Decide which members bootstrap it, keep their data, or join
      quorate.kubernetes.etcd_bootstrap:
        events: true
        data: "{{ __etcd_log }}"
        cluster: "{{ cluster_topology.etcd_events_initial_cluster }}"
        token: "{{ __etcd_token }}"
      # One decision for all members.
      run_once: true
      when: __etcd_wanted
      register: etcd_events_bootstrap_plan

    - name: Compare the member with its definition
      quorate.kubernetes.component_plan:
        components: "{{ __etcd_components if __etcd_wanted else [{'name': 'etcd-events', 'state': 'absent'}] }}"
        action: "{{ __etcd_decided if __etcd_decided in ['bootstrap', 'join'] else omit }}"
      vars:
        __etcd_decided: "{{ etcd_events_bootstrap_plan.hosts[inventory_hostname].action if __etcd_wanted else '' }}"
      register: etcd_events_plan
