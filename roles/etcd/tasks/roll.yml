---
- name: Restart the member, or report why it failed
  vars:
    __fail_on_lost_connection: true
  block:
    - name: Run the hook before_host
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: run_hook
      vars:
        __cluster_hook: before_host
        hook_step: "{{ 'restart_events' if __etcd_is_events else 'restart_etcd' }}"
      when: "'before_host' in cluster_topology.hooks"

    - name: Restart the member
      ansible.builtin.import_tasks: restart.yml

    - name: Run the hook after_host
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: run_hook
      vars:
        __cluster_hook: after_host
        hook_step: "{{ 'restart_events' if __etcd_is_events else 'restart_etcd' }}"
      when: "'after_host' in cluster_topology.hooks"
  rescue:
    - name: Report the failure
      ansible.builtin.include_role:
        name: quorate.kubernetes.upgrade
        tasks_from: report_failure
