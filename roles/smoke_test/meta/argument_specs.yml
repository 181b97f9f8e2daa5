---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook smoke_test to test a cluster with pods
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Tests the pod network, Services, DNS, logs, exec, a rolling update and the scheduler, and removes its pods. The playbook C(smoke_test) uses it.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      smoke_test_sample:
        description:
          - Largest number of nodes that get pods, at least 2. On a larger cluster, each run takes another sample.
        type: int
        default: 10
      smoke_test_cordoned:
        description:
          - Whether cordoned nodes get pods too.
        type: bool
        default: false
      smoke_test_timeout:
        description:
          - Seconds to wait for pods. A request that fails is repeated for a sixth of this time.
        type: int
        default: 120
      smoke_test_image:
        description:
          - A CoreDNS image, which the pods of the test run. By default that of the cluster's DNS.
        type: str
      smoke_test_pki_directory:
        description:
          - PKI directory on the control node. By default that of the role pki.
        type: path
      smoke_test_pki_passphrase:
        description:
          - Passphrase of the keys in the PKI directory. By default that of the role pki.
        type: str
        no_log: true
