---
namespace: quorate
name: kubernetes
version: 1.0.0
readme: README.md
authors:
  - quorate.kubernetes contributors
description: Highly available Kubernetes clusters from plain binaries and systemd units, built and operated.
license:
  - GPL-3.0-or-later
tags:
  - infrastructure
  - kubernetes
  - etcd
  - containers
  - cluster
  - ha
dependencies: {}
# The importer of Galaxy requires this field. The project has no public repository, and nobody can register a name below .invalid (RFC 2606).
repository: https://unpublished.invalid/quorate.kubernetes
# Only meta/, plugins/, roles/ and playbooks/ are needed at run time. The inventories are included as examples, together with the documentation.
build_ignore:
  - .*
  - collections
  - molecule
  - lab
  - tests
  - dist
  - docs/site
  - output
  - inventories/lab
  - site.yml
  - ansible.cfg
  - conftest.py
  - Makefile
  - pyproject.toml
  - requirements-dev.txt
  - changelogs/.plugin-cache.yaml
  - "*.retry"
  - "*.tar.gz"
  - "*bundle.tar"
  - "**/__pycache__"
  # The build does not read .gitignore, and an inventory can be anywhere in a clone. In these patterns, * also matches slashes.
  - inventory
  - "*/.*"
  - "*.backup-*"
  # Keys, and the files that contain them
  - "*.key"
  - "*/encryption/*.json"
  - "*/encryption/snapshots.txt"
  - "*kubeconfig"
  - "*.db"
  - "*.vault"
  - "*.cloud-init.txt"
  - "*.script.txt"
  # The other files that playbooks write beside the example inventories
  - "*inventor*/pki"
  - "*inventor*/snapshots"
  - "*inventor*/monitoring"
  - "*inventor*/user_data"
  - "*inventor*/status"
  - "*inventor*/*.txt"
