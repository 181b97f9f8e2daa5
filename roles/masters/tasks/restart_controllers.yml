---
- name: Restart the controllers that do not lead
  quorate.kubernetes.from_definition:
    part: control_plane
    module: components
    without: "{{ __masters_serving + __masters_leading }}"
