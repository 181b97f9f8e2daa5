---
# Source of the files: official (upstream releases), mirror, or directory (a directory on the control node).
artifacts_source: official

# URL of the mirror. It holds PACKAGE/VERSION/ARCHITECTURE/FILE, and may hold the SHA-256 of each file in FILE.sha256.
artifacts_mirror: ""

# Directory on the control node. It holds PACKAGE/VERSION/ARCHITECTURE/FILE.
artifacts_directory: ""

# An unpacked bundle on the control node. All playbooks but bundle then take their files from it, whatever artifacts_source says.
artifacts_bundle: ""

# Source of the container images: registry (the container runtime pulls them) or archives (from the same source as the binaries).
artifacts_images: "{{ 'archives' if artifacts_bundle or artifacts_source == 'directory' else 'registry' }}"

# File that pins the SHA-256 of all installed files, in the format of sha256sum. Keep it in version control with the inventory.
# Its name ends with .txt, because Ansible would read most other files in this directory as inventories.
artifacts_lock_file: "{{ cluster_topology.directory }}/artifacts.lock.txt"

# Packages to download even if neither the collection nor the checksum file has the checksums of their files.
# PACKAGE=VERSION accepts one version, and PACKAGE all of them, such as [kubernetes=1.37.4, flannel].
artifacts_accept_unpinned: []

# Cache of downloads on the control node. You can delete it at any time.
artifacts_cache: ~/.cache/quorate/downloads

# pull: the hosts download the files, and the control node sends those that they do not get. push: the hosts never try.
artifacts_delivery: pull

# Additional packages, or overrides for the packages that the collection installs.
artifacts_extra: {}

# present installs the files. fetched only downloads and verifies them on the control node. The playbooks set it.
artifacts_state: present

# No settings: the playbooks of the collection pass these parameters to the role.
__artifacts_later_kinds: []  # the binaries for these kinds of host are left out
__artifacts_later_files: []  # and so are these binaries of Kubernetes
