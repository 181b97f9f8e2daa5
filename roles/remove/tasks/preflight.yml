---
- name: Plan the removal
  quorate.kubernetes.removal_plan:
    hosts: "{{ __remove_hosts }}"
    members: "{{ __remove_members }}"
    dead: "{{ lookup('quorate.kubernetes.plan', 'removal.dead') }}"
    compromised: "{{ remove_compromised }}"
    abandon_volumes: "{{ remove_abandon_volumes }}"
    force: "{{ remove_force }}"
    pki_directory: "{{ remove_pki_directory }}"
  register: remove_plan
