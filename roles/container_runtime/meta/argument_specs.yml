---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to run containerd, CRI-O or Docker from their release binaries
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Defines the unit of the container runtime, and a unit that imports image archives. The role workers starts them.
      - Needs the facts C(cluster_topology) and C(host_observation), and the binaries of the role artifacts.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      container_runtime_name:
        description:
          - Container runtime of the node. V(docker) is Docker Engine with cri-dockerd.
          - If it changes, the next run drains the node and stops all its pods, before it starts the new runtime.
        type: str
        choices: [containerd, crio, docker]
        default: containerd
      container_runtime_static:
        description:
          - Whether to install upstream's static build of containerd, which is meant for hosts with glibc before 2.35, such as RHEL 9.
          - On a mirror and in C(artifacts_directory), the names of its files end with C(.static), such as C(containerd.static).
          - If it changes, containerd restarts. Running pods keep their former shim until the node is drained.
        type: bool
        default: false
      container_runtime_rebuild:
        description:
          - Nodes whose container runtime has damaged data. The playbook site stops their pods without a drain, and renames the old data.
          - Volumes are kept. Give it with C(-e) for one run. It is refused in the inventory.
        type: list
        elements: str
        default: []
      container_runtime_registries:
        description:
          - Registries by name, such as C(docker.io) or C(registry.example.com:5000).
          - C(mirrors) is a list of URLs that are asked first. C(ca) is the text of the CA certificate. C(username) and C(password) are the login.
          - A mirror that needs a CA or a login gets an entry of its own.
          - Docker supports mirrors of C(docker.io) only, and no login.
        type: dict
        no_log: true
        default: {}
      container_runtime_proxy:
        description:
          - Proxy for container images. C(http) and C(https) are its URLs. C(no_proxy) lists the hosts and networks that are reached without it.
          - An etcd member also uploads its snapshots through it, if it cannot reach the backup storage directly.
        type: dict
        no_log: true
        default: {}
      container_runtime_classes:
        description:
          - Further OCI runtimes, by the C(handler) of their RuntimeClass. Docker does not support them.
          - C(path) is the binary. All other settings are in the format of the container runtime.
        type: dict
        default: {}
      container_runtime_config:
        description:
          - Settings in the format of the runtime, which is that of C(config.toml) of containerd, C(crio.conf) or C(daemon.json) of Docker.
          - They are merged over those of the collection. Set one to null to remove it.
        type: dict
        default: {}
      container_runtime_unit_template:
        description:
          - Template of the containerd unit. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: containerd.service.j2
      container_runtime_crio_unit_template:
        description:
          - Template of the CRI-O unit.
        type: str
        default: crio.service.j2
      container_runtime_docker_unit_template:
        description:
          - Template of the Docker unit.
        type: str
        default: docker.service.j2
      container_runtime_cri_dockerd_unit_template:
        description:
          - Template of the unit of cri-dockerd.
        type: str
        default: cri-dockerd.service.j2
      container_runtime_images_unit_template:
        description:
          - Template of the unit that imports image archives. The default cannot be used with CRI-O.
        type: str
        default: container-images.service.j2
      container_runtime_archives:
        description:
          - Image archives to import, as paths on the host.
          - By default those that the role artifacts installs with C(artifacts_images=archives).
        type: list
        elements: path
