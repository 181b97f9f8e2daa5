---
__container_runtime_crio_config:
  crio:
    # Not /var/lib/containers, which Podman uses.
    root: /var/lib/crio/storage
    runroot: /run/crio/storage
    api:
      listen: "{{ container_runtime_socket }}"
    runtime:
      cgroup_manager: systemd
      pinns_path: "{{ cluster_topology.binaries.crio }}/pinns"
      # reset unmounts and removes everything in this folder.
      namespaces_dir: /run/crio/namespaces
      default_runtime: crun
      runtimes:
        crun:
          runtime_path: "{{ cluster_topology.binaries.crio }}/crun"
          runtime_root: /run/crun
          monitor_path: "{{ cluster_topology.binaries.crio }}/conmon"
    image:
      pause_image: "{{ cluster_topology.images.pause[__container_runtime_image_source] }}"
      signature_policy: /etc/crio/policy.json
      auto_reload_registries: true
    network:
      network_dir: /etc/cni/net.d
      plugin_dirs: "{{ cluster_topology.network.cni_directories }}"

__container_runtime_crio:
  - name: crio
    unit_template: "{{ container_runtime_crio_unit_template }}"
    data_directories: ["{{ __container_runtime_crio_settings.crio.get('root', '') }}"]
    directories:
      - path: /etc/cni/net.d
    files: "{{ __container_runtime_crio_files + __container_runtime_shared_files }}"
    ready:
      paths:
        - "{{ container_runtime_socket }}"
      timeout: "{{ workers_ready_timeout }}"

__container_runtime_crio_settings: >-
  {{ __container_runtime_crio_config | quorate.kubernetes.merge_settings(__container_runtime_common.config, container_runtime_config) }}

__container_runtime_crio_files:
  - path: /etc/crio/crio.conf
    content: "{{ __container_runtime_crio_settings | quorate.kubernetes.to_toml }}"
    mode: "0600"
  # As with the other runtimes, images need no signature.
  - path: /etc/crio/policy.json
    content: "{{ {'default': [{'type': 'insecureAcceptAnything'}]} | to_nice_json(indent=2) }}"
    mode: "0600"
