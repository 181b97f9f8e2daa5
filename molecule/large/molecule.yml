---
# A real control plane with the settings for 2,000 nodes. KWOK plays nodes and pods. QUORATE_TEST_NODES says how many nodes.
scenario:
  name: large
  test_sequence:
    - create
    - converge
    - verify tests
    - verify ../shared/secrets
    - destroy
