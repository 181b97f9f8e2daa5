---
cluster_api_virtual_address: 192.168.77.10

# A folder stands for the mounted storage. Store a real passphrase in a vault.
cluster_remote: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/remote"
pki_archive_passphrase: only a test of passphrases
