---
minor_changes:
  - light_forks - new callback. Worker processes share compiled templates and loaded filters, and collect garbage less often.
    Python stores the compiled files of collections. The compiled templates and packed modules of this collection are kept, too.
    With the option C(send_bytecode), hosts need not compile the modules.
  - container_runtime - containerd imports image archives with a third of the processor time. The next run imports them again, once.
  - etcd modules - no longer wait for a dead member to choose the endpoint of a request.
  - light_start - new vars plugin. Ansible reads playbooks faster.
  - host_facts - reads the Node object of its host. If labels and taints are correct, no other module has to run.
  - components - if a changed component exits five times, it is rolled back before systemd stops restarting it.
  - upgrade - copies programs to a fifth of the hosts at a time, and unpacks them at low priority.
  - manifests, host_facts - host_facts also checks the applied objects, so a run without changes is one remote execution per host.
    The options C(record) and C(objects_server) are new.
bugfixes:
  - addons - CoreDNS is updated after the nodes, because it needs their images. A new cluster does not wait for pods that were created before the network.
