---
bugfixes:
  - >-
    maintenance - a master or etcd member that does not answer is no longer taken out while another one is out.
    ``status`` fails if etcd needs a member that is out for its quorum.
  - >-
    maintenance, restore - a node that is out stays cordoned through a ``restore``, and until its return is complete.
  - >-
    upgrade - it installs a host that a new machine has replaced. Halfway through a minor upgrade, every playbook refused such a master.
  - >-
    remove - with ``remove_compromised``, the run no longer fails after it has expelled the host. Its summary repeats what to rotate.
