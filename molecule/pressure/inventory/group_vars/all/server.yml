---
# Log in as an unprivileged user, whose sudo asks for a password. On a real server, store the password in a vault.
ansible_user: admin
ansible_become: true
ansible_become_password: quorate-test-value-that-is-not-for-a-log

# lab.yml has other values for containers. These are the defaults of the collection.
node_keep_swap: false
workers_kubelet_config: {}
workers_kube_proxy_config: {}
container_runtime_config: {}
node_modules: [overlay, br_netfilter, vxlan]

# As in docs/hosts.md#raspberry-pi-and-small-machines, because an emulated processor is slow.
workers_ready_timeout: 240
ansible_ssh_timeout: 60
