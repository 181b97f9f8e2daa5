---
# The external load balancer of the API. The lab reads the whole folder, and playbooks only hosts.yml.
balancer:
  hosts:
    lb: {ansible_host: 192.168.77.10}
