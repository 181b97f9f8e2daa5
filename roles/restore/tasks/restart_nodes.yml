---
# The masters may have new addresses.
- name: Update the load balancer
  ansible.builtin.include_role:
    name: quorate.kubernetes.load_balancer
    tasks_from: servers
  when: "'api-load-balancer' in ansible_facts.host_observation.components"

# They cache objects of the old state, and would read the new one only after up to two minutes. Also, kubelet creates its Node object only when it
# starts, and the snapshot lacks the newest nodes.
- name: Restart kubelet and the network components
  quorate.kubernetes.builtin:
    module: systemd_service
    arguments:
      name: "{{ item }}"
      state: restarted
  loop: "{{ __restore_caching_components | select('in', ansible_facts.host_observation.components) | reject('in', __restore_planned_components) | list }}"
  register: restore_restarted
