---
# The scenario sets the version with an environment variable. An operator would edit this line.
cluster_version: "{{ lookup('ansible.builtin.env', 'QUORATE_TEST_VERSION') or '1.37.4' }}"  # make docs: newest kubernetes
