---
__container_runtime_containerd_config:
  version: 3
  root: /var/lib/containerd
  state: /run/containerd
  # Without this, containerd starts even if wrong settings keep its CRI plugin from loading. Only the node would report it, half a minute later.
  required_plugins:
    - io.containerd.grpc.v1.cri
  plugins:
    io.containerd.cri.v1.images:
      pinned_images:
        sandbox: "{{ cluster_topology.images.pause[__container_runtime_image_source] }}"
    io.containerd.cri.v1.runtime:
      cni:
        bin_dirs: "{{ cluster_topology.network.cni_directories }}"
        conf_dir: /etc/cni/net.d
      containerd:
        runtimes:
          runc:
            runtime_type: io.containerd.runc.v2
            options:
              SystemdCgroup: true
              BinaryName: "{{ cluster_topology.binaries.runc }}/runc"

__container_runtime_containerd:
  - name: containerd
    unit_template: "{{ container_runtime_unit_template }}"
    data_directories: ["{{ __container_runtime_containerd_settings.get('root', '') }}"]
    directories:
      - path: /etc/cni/net.d
    # containerd does not start without a file that it imports, so that is written first.
    files: "{{ __container_runtime_binaries_files + __container_runtime_containerd_files + __container_runtime_shared_files }}"
    ready:
      paths:
        - "{{ container_runtime_socket }}"
      timeout: "{{ workers_ready_timeout }}"

__container_runtime_containerd_settings: >-
  {{ __container_runtime_containerd_config | quorate.kubernetes.merge_settings(__container_runtime_common.config, container_runtime_config) }}

__container_runtime_containerd_files:
  - path: /etc/containerd/config.toml
    content: "{{ __container_runtime_containerd_settings | quorate.kubernetes.to_toml }}"
    mode: "0600"

# containerd imports this after conf.d, where NVIDIA's toolkit keeps a copy of these paths that an upgrade outdates.
__container_runtime_binaries_files: >-
  {{ [__container_runtime_binaries_file] if '/etc/containerd/binaries.toml' in __container_runtime_containerd_settings.get('imports', []) else [] }}
__container_runtime_binaries_file:
  path: /etc/containerd/binaries.toml
  content: "{{ __container_runtime_binaries | quorate.kubernetes.to_toml }}"
  mode: "0600"
__container_runtime_cri: "{{ __container_runtime_containerd_settings.plugins['io.containerd.cri.v1.runtime'] | default({}) }}"
__container_runtime_binaries:
  version: 3
  plugins:
    io.containerd.cri.v1.runtime:
      cni: "{{ {'bin_dirs': __container_runtime_cri.cni.bin_dirs | default(none)} }}"
      containerd:
        runtimes: "{{ {'runc': {'options': {'BinaryName': __container_runtime_runc}}} if __container_runtime_runc else {} }}"
__container_runtime_runc: "{{ __container_runtime_cri.containerd.runtimes.runc.options.BinaryName | default('') }}"
