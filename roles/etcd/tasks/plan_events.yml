---
# Besides Ansible, _one_pass.py reads this file.
# Before you edit it, see plugins/plugin_utils/_definitions/README.md.

- name: Compare the etcd for Events with its definition
  vars:
    __etcd_instance: events
    __etcd_wanted: "{{ 'etcd_events' in __etcd_self.kinds }}"
  block:
    - name: Check the data of the members
      ansible.builtin.import_tasks: check_events_data.yml

    - name: Compare the member with its definition
      quorate.kubernetes.component_plan:
        components: "{{ __etcd_components if __etcd_wanted else [{'name': 'etcd-events', 'state': 'absent'}] }}"
        action: "{{ __etcd_decided if __etcd_decided in ['bootstrap', 'join'] else omit }}"
      vars:
        __etcd_decided: "{{ etcd_events_bootstrap_plan.hosts[inventory_hostname].action if __etcd_wanted else '' }}"
      register: etcd_events_plan
