#!/usr/bin/env bash
# Install the collection into an empty folder as users do: from its built package, or from a git repository with the files of this checkout.
# usage: install.sh package|git FOLDER
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
folder=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# ansible-galaxy must not take the link in the checkout for an installed collection.
export ANSIBLE_COLLECTIONS_PATH=$folder

case $1 in
package)
    ansible-galaxy collection build --output-path "$work" "$here/../.."
    source=$(echo "$work"/*.tar.gz)
    ;;
git)
    # A URL of the checkout itself would leave out changes that are not committed.
    repository=$("$here/copy_collection.sh" "$work/quorate.kubernetes")
    git -C "$repository" -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit --quiet --no-verify --message test
    source=git+file://$repository
    ;;
*)
    echo "Cannot install the collection from '$1'. Choose package or git." >&2
    exit 2
    ;;
esac
cd "$work"
ansible-galaxy collection install --force --collections-path "$folder" "$source"
