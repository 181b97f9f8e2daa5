---
- name: Fetch and check the add-ons
  quorate.kubernetes.addons:
    state: fetched
