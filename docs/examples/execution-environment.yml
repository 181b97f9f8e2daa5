---
# An execution environment for AWX. It takes the collection from dist/ of the clone, where ansible-galaxy has built it.
# The collection itself names the other packages that it needs, in bindep.txt and requirements.txt.
version: 3

images:
  base_image:
    name: quay.io/centos/centos:stream9

dependencies:
  python_interpreter:
    package_system: python3.12
    python_path: /usr/bin/python3.12
  ansible_core:
    package_pip: ansible-core
  ansible_runner:
    package_pip: ansible-runner
  galaxy:
    collections:
      - name: /collection.tar.gz
        type: file

additional_build_files:
  - src: ../../dist/quorate-kubernetes-*.tar.gz
    dest: collection

additional_build_steps:
  prepend_galaxy:
    - COPY _build/collection/*.tar.gz /collection.tar.gz
  # RHEL and CentOS Stream lack these packages. All are static binaries, so they run on any base image.
  append_final:
    # For backup storage.
    - >-
      COPY --from=docker.io/rclone/rclone:1.76.0@sha256:7cbeec24a44f206067597c0368be4de90ae19a64d5113c7d1938bd737a81e466
      /usr/local/bin/rclone /usr/local/bin/rclone
    # For the signatures of Kubernetes.
    - >-
      COPY --from=ghcr.io/sigstore/cosign/cosign:v3.1.6@sha256:7d08ec40d6f6fd9ced81a498c367ee6d4dd90d73218f58a791f78661bdbef769
      /ko-app/cosign /usr/local/bin/cosign
    # For charts. Helm publishes no image. On ARM, use the archive for arm64 and its checksum.
    - >-
      RUN cd /tmp && curl --fail --location --output helm.tar.gz https://get.helm.sh/helm-v4.2.0-linux-amd64.tar.gz
      && echo "97dbeb971be4ac4b27e3839976d9564c0fb35c6f3b1da89dd1e292d236af4096  helm.tar.gz" | sha256sum --check
      && tar -xzf helm.tar.gz --no-same-owner --strip-components=1 linux-amd64/helm && rm helm.tar.gz && mv helm /usr/local/bin/helm
    - RUN rclone version && cosign version && helm version
