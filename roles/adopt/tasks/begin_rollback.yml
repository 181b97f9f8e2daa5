---
- name: Record the rollback
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: staged
    stage: returning
  when: inventory_hostname in __adopt_plan.recorded
