---
- name: Release the virtual address
  quorate.kubernetes.components:
    components:
      - {name: api-virtual-address, state: absent}
