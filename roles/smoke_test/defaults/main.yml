---
# Largest number of nodes that get pods. On a larger cluster, each run takes another sample.
smoke_test_sample: 10

# Whether cordoned nodes get pods too.
smoke_test_cordoned: false

# Seconds to wait for pods. A request that fails is repeated for a sixth of this time.
smoke_test_timeout: 120

# A CoreDNS image, which the pods of the test run. By default that of the cluster's DNS.
smoke_test_image: "{{ addons_coredns_image | default(cluster_topology.images.coredns[__smoke_test_image_source]) }}"

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
smoke_test_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
smoke_test_pki_passphrase: "{{ pki_passphrase | default('') }}"

# No settings: the playbooks of the collection pass these parameters to the role.
__smoke_test_canary: ""  # the name of its Node
