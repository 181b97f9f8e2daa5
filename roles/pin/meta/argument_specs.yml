---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook pin to write the checksums of upstream releases into the checksum file
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Writes the checksums of upstream releases into the checksum file, and verifies their signatures. The playbook C(pin) uses it.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      pin_versions:
        description:
          - Releases to pin, each as C(PACKAGE=VERSION), or as C(PACKAGE) for the version of the inventory.
          - By default all that the inventory needs and that have no checksum.
        type: list
        elements: str
        default: []
      pin_architectures:
        description:
          - Architectures whose files are pinned.
        type: list
        elements: str
        choices:
          - amd64
          - arm64
        default: [amd64, arm64]
      pin_signatures:
        description:
          - V(available) verifies a signature if upstream signs and C(cosign) or C(gpgv) is installed.
          - V(required) refuses all other releases.
          - V(skip) verifies none.
        type: str
        choices:
          - available
          - required
          - skip
        default: available
