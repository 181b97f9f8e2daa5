---
- name: Ask whether the member is healthy despite the failure
  quorate.kubernetes.etcd_quorum:
    action: confirm
    name: "{{ inventory_hostname }}"
    endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"
    ignore_alarms: [NOSPACE, CORRUPT]
    required: false
    wait: 0
  register: __adopt_member
  when: __adopt_part == 'etcd'

- name: Ask whether the API server is ready despite the failure
  quorate.kubernetes.api_servers_info:
    servers: {own: "{{ cluster_topology.api.servers[inventory_hostname] }}"}
    wait: 0
  register: __adopt_server
  when: __adopt_part == 'control_plane'

- name: Check that the components can be stopped safely
  ansible.builtin.include_tasks: guard.yml
  when: (__adopt_part == 'etcd' and __adopt_member.allowed) or (__adopt_part == 'control_plane' and not __adopt_server.servers.own)

- name: Return the components to kubeadm
  ansible.builtin.include_tasks: to_kubeadm.yml
  when: __adopt_owner == 'collection'

- name: Return the components to the collection
  when: __adopt_owner == 'kubeadm'
  block:
    - name: Read the CAs
      ansible.builtin.include_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities

    - name: Observe the host again
      ansible.builtin.include_role:
        name: quorate.kubernetes.cluster
        tasks_from: observe

    - name: Start the units again
      ansible.builtin.include_tasks: to_collection.yml

- name: Record the owner
  ansible.builtin.import_tasks: record.yml
  vars:
    __adopt_new_owner: "{{ 'kubeadm' if __adopt_owner == 'collection' else 'collection' }}"

- name: Stop the run
  ansible.builtin.fail:
    msg: |-
      The {{ 'adoption' if __adopt_owner == 'collection' else 'rollback' }} of {{ __adopt_this.name }} has failed on {{ inventory_hostname }}:
      {{ ansible_failed_result.msg | default('See the error above.') }}
      This step was undone, and {{ __adopt_this.name }} runs again as it did before.
      Fix the cause, and run the playbook adopt or adopt_rollback.
