---
- name: Give the hosts of the lab IPv6
  hosts: all
  gather_facts: false
  tasks:
    - name: Add the address, and a default route that stays on the link
      ansible.builtin.command: "{{ item }}"
      loop:
        - ip address replace {{ node_address_ipv6 }}/64 dev eth0 nodad
        - ip -6 route replace default dev eth0
      changed_when: true

    - name: Install the stand-in for a part of flannel's CNI plugin
      ansible.builtin.copy:
        src: dual-bridge
        dest: /opt/cni/bin/
        mode: "0755"
