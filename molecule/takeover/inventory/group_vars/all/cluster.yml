---
# The releases read this file too, so it has only variables that all of them know.

# The certificate of flannel for etcd had another path and another user in the first release.
flannel_store: etcd

# The stored keys are encrypted, and have to open with the code of today.
pki_passphrase: only a test of passphrases
