---
addons_storage: true

# Store a real passphrase in a vault.
pki_archive_passphrase: only a test of passphrases
