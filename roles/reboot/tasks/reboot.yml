---
- name: Reboot, or report what to do
  block:
    - name: Reboot the host
      quorate.kubernetes.builtin:
        module: reboot
        arguments:
          boot_time_command: "{{ __reboot_boot_command }}"
          msg: The playbook quorate.kubernetes.reboot reboots this host
          reboot_timeout: "{{ reboot_timeout }}"
      register: reboot_done
  rescue:
    - name: Report that the reboot failed
      ansible.builtin.fail:
        msg: "The reboot failed: {{ ansible_failed_result.msg }}. If the host is still down, look at its console."

- name: Wait until the components are ready again
  quorate.kubernetes.components_info:
    names: "{{ ansible_facts.host_observation.components | dict2items | selectattr('value.unit.active', 'equalto', 'active') | map(attribute='key') }}"
    required: true
    stopped: "{{ reboot_done.elapsed }}"
    wait: "{{ reboot_timeout }}"

- name: Wait until etcd has its member back
  ansible.builtin.import_tasks: confirm.yml
