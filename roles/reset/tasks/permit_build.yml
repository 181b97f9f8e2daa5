---
# Otherwise site would take the empty hosts for a disaster.
- name: Note that the hosts are empty on purpose
  quorate.kubernetes.build_permit:
  when: __reset_staying | length == 0
