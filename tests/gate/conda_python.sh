#!/bin/sh
# Install the Python of conda-forge for the newest ansible-core with micromamba, unless it is in the cache. Print its path.
set -eu

version=$(grep -v '^#' "$(dirname "$0")/ansible_versions.txt" | head -n 1 | cut -d ' ' -f 2)
folder=$HOME/.cache/quorate/python-$version
if ! [ -e "$folder/.installed" ]; then
    micromamba create --quiet --yes --prefix="$folder" --override-channels --channel=conda-forge "python=$version" >&2
    touch "$folder/.installed"
fi
# Trust the CAs of this machine, as its other Pythons do. A mirror of PyPI can need them, and ansible-test does not pass SSL_CERT_FILE on.
authorities=/etc/ssl/certs/ca-certificates.crt
if [ -e "$authorities" ]; then ln -sf "$authorities" "$folder/ssl/cert.pem"; fi
echo "$folder/bin/python3"
