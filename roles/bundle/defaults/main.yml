---
# The archive, on the machine that runs the playbook. For check_bundle it may also be an unpacked bundle.
bundle_file: "{{ cluster_topology.inventory_directory | dirname }}/bundle.tar"

# Architectures of the hosts. Pools have their own.
bundle_architectures: [amd64]

# Further versions of Kubernetes, for upgrades that the inventory does not name yet.
bundle_versions: []

# Further images, as NAME:TAG or NAME:TAG@DIGEST.
bundle_images: []

# Machines with Internet access that download the packages of their distribution. With [], the hosts need a mirror of theirs.
bundle_package_hosts: [localhost]

# Python version and architecture of the control node behind the air gap. Empty for those of this machine.
bundle_python: ""
bundle_control_architecture: ""

# Paths of binaries for the control node in the air gap. With cluster_remote, the rclone of this machine is added unless the list has one.
# So is its Helm, if addons_extra has a chart.
bundle_programs: []
