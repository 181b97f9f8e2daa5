---
# The next run finds it if this one is interrupted. See plugins/module_utils/_components/_reboot_observe.py.
- name: Record on the host that it has to reboot
  quorate.kubernetes.builtin:
    module: lineinfile
    arguments:
      path: "{{ __reboot_record }}"
      # Replace the boot ID of an earlier run.
      regexp: .
      line: "{{ ansible_facts.host_observation.reboot.boot }}"
      create: true
      mode: "0644"
