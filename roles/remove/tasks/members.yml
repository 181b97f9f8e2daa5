---
# First, because a run that is repeated finds the leaving members in the etcd of the objects.
- name: Remove the members from the etcd for Events, one at a time
  quorate.kubernetes.etcd_member:
    name: "{{ item }}"
    peer_urls: "{{ ['https://' ~ cluster_topology.leaving[item].address ~ ':2383'] if item in cluster_topology.leaving else [] }}"
    endpoint: ""
    endpoints: "{{ cluster_topology.etcd_events_urls.values() | list }}"
    force: "{{ remove_force | bool }}"
    state: absent
  loop: "{{ remove_plan.members if cluster_topology.etcd_events_urls else [] }}"

- name: Remove the members from etcd, one at a time
  quorate.kubernetes.etcd_member:
    name: "{{ item }}"
    peer_urls: "{{ [cluster_topology.leaving[item].peer_url] if item in cluster_topology.leaving else [] }}"
    endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"
    force: "{{ remove_force | bool }}"
    state: absent
  loop: "{{ remove_plan.members }}"

- name: Delete the etcd users of hosts that leave
  ansible.builtin.import_tasks: etcd_users.yml
