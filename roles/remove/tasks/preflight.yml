---
- name: Plan the removal
  quorate.kubernetes.removal_plan:
    hosts: "{{ __remove_hosts }}"
    members: "{{ __remove_members }}"
    dead: "{{ lookup('quorate.kubernetes.plan', 'removal.dead') }}"
    compromised: "{{ remove_compromised }}"
    abandon_volumes: "{{ remove_abandon_volumes }}"
    force: "{{ remove_force }}"
  register: remove_plan
