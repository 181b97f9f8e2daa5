---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to install the binaries and image archives of the cluster
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Installs the files that a host needs for its kind and architecture. Each version has its own directory.
      - Needs the facts C(cluster_topology) and C(host_observation).
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      artifacts_source:
        description:
          - Source of the files.
          - V(official) are the upstream releases.
          - V(mirror) is O(artifacts_mirror).
          - V(directory) is O(artifacts_directory).
        type: str
        choices:
          - official
          - mirror
          - directory
        default: official
      artifacts_mirror:
        description:
          - URL of the mirror, which holds C(PACKAGE/VERSION/ARCHITECTURE/FILE).
          - It may hold the SHA-256 of each file in C(FILE.sha256).
        type: str
        default: ''
      artifacts_directory:
        description:
          - Directory on the control node, which holds C(PACKAGE/VERSION/ARCHITECTURE/FILE).
        type: str
        default: ''
      artifacts_bundle:
        description:
          - Directory of an unpacked bundle on the control node. See docs/downloads.md#install-offline-in-an-air-gap.
          - All playbooks but C(bundle) then take their files from it, whatever O(artifacts_source) and O(artifacts_delivery) say.
        type: str
        default: ''
      artifacts_images:
        description:
          - V(registry) lets the container runtime pull images.
          - V(archives) takes them from the same source as the binaries, which cannot be V(official).
          - By default V(archives) with O(artifacts_source=directory) or O(artifacts_bundle), and V(registry) otherwise.
        type: str
        choices:
          - registry
          - archives
      artifacts_lock_file:
        description:
          - File on the control node that pins the SHA-256 of each file.
          - It has the format of C(sha256sum).
          - A missing file is added when it is used for the first time.
          - By default C(artifacts.lock.txt) in the cluster directory.
          - V(none) turns it off. An empty value is refused.
        type: str
      artifacts_accept_unpinned:
        description:
          - Packages to download even if neither the collection nor O(artifacts_lock_file) has the checksums of their files.
          - C(PACKAGE=VERSION) accepts one version, and C(PACKAGE) all of them.
          - The download needs HTTPS. If a checksum is published beside a file, the file must have it.
          - The checksum file then pins the files, so this is needed once for each version.
        type: list
        elements: str
        default: []
      artifacts_cache:
        description:
          - Cache of downloads on the control node. You can delete it at any time.
        type: str
        default: ~/.cache/quorate/downloads
      artifacts_delivery:
        description:
          - V(pull) lets the hosts download the files from upstream or the mirror. If a host fails or is slow, the control node sends them.
          - V(push) always sends them from the control node. So does O(artifacts_source=directory).
        type: str
        choices:
          - push
          - pull
        default: pull
      artifacts_extra:
        description:
          - Additional packages, or overrides for the packages that the collection installs.
        type: dict
        default: {}
      artifacts_state:
        description:
          - V(fetched) downloads and verifies on the control node what the host lacks.
          - V(present) installs the files. The playbooks set this variable.
        type: str
        choices:
          - fetched
          - present
        default: present
