---
- name: Restart the controllers that lead
  quorate.kubernetes.from_definition:
    part: control_plane
    module: components
    only: "{{ __masters_leading }}"
