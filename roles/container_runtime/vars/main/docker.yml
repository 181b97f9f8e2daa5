---
__container_runtime_docker_config:
  data-root: /var/lib/docker
  exec-opts: [native.cgroupdriver=systemd]
  # Containers keep running while Docker restarts.
  live-restore: true
  # cri-dockerd reads the logs of containers in this format.
  log-driver: json-file
  log-opts: {max-size: 10m, max-file: "5"}
  # CNI connects the pods. With rules of its own, Docker would drop their traffic.
  bridge: none
  iptables: false
  ip6tables: false
  userland-proxy: false

__container_runtime_docker:
  - name: docker
    unit_template: "{{ container_runtime_docker_unit_template }}"
    data_directories: ["{{ __container_runtime_docker_settings.get('data-root', '') }}"]
    files: "{{ __container_runtime_docker_files + __container_runtime_shared_files }}"
    ready:
      paths:
        - /run/docker.sock
      timeout: "{{ workers_ready_timeout }}"
  - name: cri-dockerd
    unit_template: "{{ container_runtime_cri_dockerd_unit_template }}"
    directories:
      - path: /etc/cni/net.d
    ready:
      paths:
        - "{{ container_runtime_socket }}"
      timeout: "{{ workers_ready_timeout }}"

__container_runtime_docker_settings: >-
  {{ __container_runtime_docker_config | quorate.kubernetes.merge_settings(__container_runtime_common.config, container_runtime_config) }}

__container_runtime_docker_files:
  - path: /etc/docker/daemon.json
    content: "{{ __container_runtime_docker_settings | to_nice_json(indent=2) }}"
    mode: "0600"
