---
- name: Make the machine, unless it exists
  ansible.builtin.uri:
    url: "{{ cloud_url }}/machines/etcd-{{ hook_key }}"
    method: PUT
    headers: {Authorization: "Bearer {{ cloud_token }}"}
    timeout: 120
    use_proxy: false
  register: machine

- name: Put it into the inventory
  ansible.builtin.copy:
    dest: "{{ inventory_dir }}/{{ machine.json.name }}.yml"
    content: "{{ {'etcd_spares': {'hosts': {machine.json.name: {'ansible_host': machine.json.address}}}} | to_nice_yaml }}"
    mode: "0644"
