---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook bundle to write and check the archive for an air gap
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Collects all that an inventory needs without Internet access. The playbooks C(bundle) and C(check_bundle) use it.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      bundle_file:
        description:
          - The archive, on the machine that runs the playbook. By default C(bundle.tar) beside the directory of the inventory.
          - For C(check_bundle) it may also be an unpacked bundle.
        type: path
      bundle_architectures:
        description:
          - Architectures of the hosts. Pools have their own.
        type: list
        elements: str
        choices: [amd64, arm64]
        default: [amd64]
      bundle_versions:
        description:
          - Further versions of Kubernetes, for upgrades that the inventory does not name yet.
        type: list
        elements: str
        default: []
      bundle_images:
        description:
          - Further images, as C(NAME:TAG) or C(NAME:TAG@DIGEST). With C(artifacts_bundle), each node imports them as C(NAME:TAG).
        type: list
        elements: str
        default: []
      bundle_package_hosts:
        description:
          - Machines with Internet access that download the packages of their distribution. Name one for each distribution that the hosts run.
          - With C([]), the bundle has no such packages, and the hosts use their own repositories.
        type: list
        elements: str
        default: [localhost]
      bundle_python:
        description:
          - Python version of the control node behind the air gap, such as C("3.13"). Empty for the one that runs Ansible here.
        type: str
        default: ''
      bundle_control_architecture:
        description:
          - Architecture of the control node in the air gap, V(amd64) or V(arm64). Empty for that of this machine.
        type: str
        default: ''
      bundle_programs:
        description:
          - Paths of binaries for the control node in the air gap. With C(cluster_remote), the rclone of this machine is added unless the list has one.
          - So is its Helm, if C(addons_extra) has a chart.
        type: list
        elements: path
        default: []
