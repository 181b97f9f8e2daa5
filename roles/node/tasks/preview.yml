---
- name: Note what the operating system lacks
  quorate.kubernetes.plan_note:
    kind: system
    name: packages and firewall
    action: prepare
    content: ["{{ __node_lacks.packages }}", "{{ __node_lacks.commands }}"]
    details: "{{ __node_lacks.plan }}"
  when: __node_lacks.plan | length > 0
