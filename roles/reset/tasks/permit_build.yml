---
# Otherwise site would take the empty hosts for a disaster.
- name: Note that the hosts are empty on purpose
  quorate.kubernetes.step:
    run: _state/_witness/_build_permit_step.py
  when: __reset_staying | length == 0
