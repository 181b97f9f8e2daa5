---
# The default source of programs and images: upstream's addresses, which servers of the lab answer.
scenario:
  name: official
  test_sequence:
    - create
    - verify tests
    - verify ../shared/secrets
    - destroy
