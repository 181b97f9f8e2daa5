---
# If the machines have more processors than this one, their kernels mostly wait for each other. That makes them three times slower.
- name: Leave each virtual machine one processor
  hosts: workers
  gather_facts: false
  tasks:
    - name: Turn the second one off, now and at each boot
      ansible.builtin.raw: >-
        echo 'w /sys/devices/system/cpu/cpu1/online - - - - 0' >/etc/tmpfiles.d/lab.conf && systemd-tmpfiles --create lab.conf
      changed_when: true
