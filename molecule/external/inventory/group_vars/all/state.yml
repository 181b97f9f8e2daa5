---
# Settings that differ before the upgrade, so that the upgrade restarts etcd and the API servers. The scenario selects them with an environment variable.
before: "{{ lookup('ansible.builtin.env', 'QUORATE_TEST_BEFORE') | length > 0 }}"

# As in lab.yml.
cluster_versions: "{{ {'flannel_cni': '0.9.1'} | combine({'etcd': '3.6.18'} if before else {}) }}"  # make docs: previous etcd

masters_api_server_flags: "{{ {'v': 1} if before else {} }}"
