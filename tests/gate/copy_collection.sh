#!/usr/bin/env bash
# Copy all files that git does not ignore to .cache/tree/ansible_collections/quorate/kubernetes, and print that path.
# ansible-test works only in such a directory, and does not accept a symbolic link.
# usage: copy_collection.sh [OTHER_FOLDER]
set -euo pipefail

cd "$(dirname "$0")/../.."
copy=${1:-$PWD/.cache/tree/ansible_collections/quorate/kubernetes}
rm -rf "$copy"
mkdir -p "$copy"
git ls-files -z --cached --others --exclude-standard |
    while IFS= read -r -d '' path; do [ -e "$path" ] || [ -L "$path" ] && printf '%s\0' "$path"; done |
    tar --create --null --files-from=- | tar --extract --directory="$copy"
# ansible-test lists the files with git. The outer repository ignores this directory, so create one here.
git -C "$copy" init --quiet
git -C "$copy" add --all
echo "$copy"
