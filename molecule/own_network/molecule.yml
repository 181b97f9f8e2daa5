---
# A cluster without flannel and kube-proxy gets a CNI of the user, and goes through the playbooks with it.
scenario:
  name: own_network
  test_sequence:
    - create
    - converge
    - idempotence
    - verify tests
    - verify ../shared/secrets
    - destroy
