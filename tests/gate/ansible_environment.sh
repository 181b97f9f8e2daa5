#!/bin/sh
# Create a virtual environment with pytest and one version of ansible-core, such as 2.19. Print its path.
# usage: ansible_environment.sh VERSION
set -eu

cd "$(dirname "$0")/../.."
folder=$PWD/.cache/ansible/$1
mkdir -p .cache/ansible
# make test-lab runs several targets at once that need the same version.
flock "$folder.lock" tests/gate/venv.sh "$folder" tests/gate/requirements-ansible.txt "$1" >&2
echo "$folder"
