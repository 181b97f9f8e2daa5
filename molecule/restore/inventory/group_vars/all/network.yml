---
# The tests list all units, so these must not depend on the kernel of the machine.
cluster_network_policy: none
