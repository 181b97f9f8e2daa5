#!/usr/bin/env bash
# Build the documentation site in .cache/docs/html, without Internet access. Warnings such as broken links are errors.
set -euo pipefail

cd "$(dirname "$0")/../.."
root=$PWD
source=.cache/docs/source

# Sphinx reads only files in its source directory, so copy the pages. Keep their paths, so that relative links work.
rm -rf "$source"
mkdir -p "$source/modules"
cp --recursive --parents docs examples inventories/*/hosts.yml roles plugins/*/README.md plugins/*/*/README.md plugins/*/*/*/README.md lab/README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md "$source"

ANSIBLE_COLLECTIONS_PATH=$root/collections antsibull-docs collection --use-current --squash-hierarchy --no-indexes --fail-on-error \
    --dest-dir "$source/modules" quorate.kubernetes
# The README.md files of the roles replace the generated pages.
rm "$source"/modules/{*_role,index,environment_variables}.rst
# Shorten the titles, and remove the tables of contents, because the theme has its own.
sed --regexp-extended --in-place --expression '/^\.\. contents::/,/^$/d' --expression 's/^quorate\.kubernetes\.(\S+) \w+ -- /\1: /' "$source"/modules/*.rst

sphinx-build --quiet --fail-on-warning --keep-going --conf-dir docs/site --doctree-dir .cache/docs/doctrees "$source" .cache/docs/html
echo "The site is ready: file://$root/.cache/docs/html/index.html"
