---
# Dedicated etcd hosts, and flannel with its configuration in etcd. A run is killed during the bootstrap and resumed. Then etcd is upgraded with new
# settings while clients use the cluster. A reset worker and a corrupt member join again. Finally all hosts are shut down, and get new addresses.
# QUORATE_TEST_BEFORE is set only for the playbooks that Molecule runs, so converge creates the state before the upgrade.
scenario:
  name: external
  test_sequence:
    - create
    - verify ../shared/fresh
    - verify bootstrap
    - converge
    - idempotence
    - verify ../shared/upgrade
    - verify
    - verify rejoin
    - verify move
    - verify ../shared/secrets
    - destroy
ansible:
  env:
    QUORATE_TEST_BEFORE: "yes"
verifier:
  env:
    QUORATE_TEST_BEFORE: ""
