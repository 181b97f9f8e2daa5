---
- name: Remove the member, or continue if that is forced
  when: __reset_leaves_etcd
  vars:
    __fail_on_lost_connection: true
  block:
    - name: Remove the member
      quorate.kubernetes.etcd_member:
        name: "{{ inventory_hostname }}"
        # Identifies a member that never started, because it has no name yet.
        peer_urls: ["{{ cluster_topology.hosts[inventory_hostname].peer_url }}"]
        endpoint: ""
        endpoints: "{{ __reset_etcd_endpoints }}"
        force: "{{ reset_force }}"
        state: absent

    - name: Remove the member of the etcd for Events
      quorate.kubernetes.etcd_member:
        name: "{{ inventory_hostname }}"
        endpoint: ""
        endpoints: "{{ __reset_events_endpoints }}"
        force: "{{ reset_force }}"
        state: absent
      when: __reset_has_events
  # With reset_force the host is reset even if the other members do not answer or have no quorum.
  rescue:
    - name: Stop without reset_force
      ansible.builtin.assert:
        that: reset_force | bool
        fail_msg: "{{ ansible_failed_result.msg }}"
        quiet: true
