---
# The next window must not reboot the host again. See plugins/module_utils/_components/_reboot_observe.py.
- name: Record on the host that it is finished
  quorate.kubernetes.builtin:
    module: lineinfile
    arguments:
      path: "{{ __reboot_record }}"
      regexp: .
      line: finished
      create: true
      mode: "0644"
