#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: artifacts
short_description: Internal. Install binaries and image archives with pinned checksums
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Installs files from official releases, a mirror or a local directory. Each version has its own directory on the host.
  - Before it installs a file, it deletes old versions. Of each package it keeps the highest other version, and those that a process or a unit uses.
  - A file is downloaded only if its checksum is known from O(digests) or O(lock_file), or if O(accept_unpinned) names its package. A
    file with another checksum stops the play.
  - For the official files of the default versions of flannel, the first run takes the checksums from the API of GitHub.
  - The checksum file pins the SHA-256 of each file. When a file is used for the first time, the module adds its SHA-256 to the checksum file.
    This applies to files known from O(digests), accepted by O(accept_unpinned), or taken from a local directory.
  - A download is tried up to five times if it ends early, stalls, or gets a status such as 429 or 503. An incomplete file is never cached or pinned.
  - The control node decides the SHA-256 of each file. It sends one compressed bundle with the files that the host does not download itself.
  - The host writes all files to temporary names and verifies each one. Only then does it rename all of them.
  - If the fact C(host_observation) shows that there are no changes, the host is not contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: full
    details:
      - Nothing is downloaded or sent, and the checksum file is not written. The module only checks that the sources have the files,
        once for all hosts.
options:
  packages:
    description:
      - The packages by name. The filter P(quorate.kubernetes.artifact_packages#filter) returns those of the collection.
      - A host with the kind in C(unless) of a file does not get it.
      - Each package has C(files), by name. A file may have C(kinds), C(link) and C(mode). C(kinds) lists the kinds of hosts that need it, by
        default all. C(link) says whether it gets a link in O(links).
      - A package or a file may have C(url), C(member) and C(checksum). C(member) is the path of the file if C(url) is an archive. C(checksum) is
        the URL of its checksum. C({package}), C({version}), C({architecture}) and C({file}) are replaced in all three. So is C({machine}), the
        architecture as C(uname -m) prints it.
      - A package may have C(version), which is used if O(versions) has none. With C(image=true), its files are archives of container images.
      - With C(optional=true), a file that the source lacks is left out.
      - With C(official=false) the files are builds of your own. O(digests) is not used for them.
    type: dict
    default: {}
  kinds:
    description:
      - Roles of the host in the cluster, such as C(master) or C(etcd). Files for other kinds of hosts are left out.
    type: list
    elements: str
    default: []
  versions:
    description:
      - Version of each package, without a leading v.
    type: dict
    default: {}
  architecture:
    description:
      - Architecture of the host. By default the one that M(quorate.kubernetes.host_facts) found.
    type: str
  destination:
    description:
      - Directory on the host. Each version of each package gets its own directory below it.
    type: path
    default: /opt/quorate
  links:
    description:
      - Directory on the host for links to the binaries that users run. Those to CNI plugins are in C(/opt/cni/bin). No links are made if it is empty.
      - Existing files that this collection did not create are not replaced.
    type: str
    default: /usr/local/bin
  images:
    description:
      - Whether to install archives of container images, too.
    type: bool
    default: false
  source:
    description:
      - Where the files come from.
      - V(mirror) and V(directory) hold C(PACKAGE/VERSION/ARCHITECTURE/FILE).
    type: str
    choices: [official, mirror, directory]
    default: official
  mirror:
    description:
      - URL of the mirror. It may provide the SHA-256 of a file as C(FILE.sha256).
    type: str
  directory:
    description:
      - Directory on the control node, for O(source=directory).
    type: path
  trial_version:
    description:
      - A second version of Kubernetes, of which masters get the control plane.
    type: str
  unpacked_bundle:
    description:
      - An unpacked bundle on the control node. It replaces O(directory), and its files must have the checksums of its manifest.
    type: path
  cache:
    description:
      - Directory on the control node for downloaded and compressed files.
    type: path
    default: ~/.cache/quorate/downloads
  delivery:
    description:
      - V(push) sends the files from the control node.
      - V(pull) lets the host download them from upstream or the mirror. If that fails or is slow, the control node sends them.
      - The files of a directory are always sent. So are those whose URL has a login, a query or a text of Ansible Vault.
    type: str
    choices: [push, pull]
    default: push
  proxy:
    description:
      - The proxy through which the host downloads official files, as in C(container_runtime_proxy).
      - Only a node gets a proxy with a login, because its container runtime has that login already.
    type: dict
    default: {}
  lock_file:
    description:
      - Path on the control node. Without a checksum file, nothing is pinned after the first use.
      - It has the format of C(sha256sum), so C(sha256sum --check) can verify a directory of artifacts with it.
      - In the directory of an inventory, give it a name that Ansible does not read as inventory, such as one that ends with C(.txt).
    type: path
  digests:
    description:
      - File on the control node with the checksums of official files, such as C(digests.txt) of the role P(quorate.kubernetes.artifacts#role).
      - Each line has a SHA-256 or SHA-512, two spaces and C(PACKAGE/VERSION/ARCHITECTURE/NAME), with the name of the official file.
      - Not used with O(source=directory).
    type: path
  accept_unpinned:
    description:
      - Packages that may be downloaded although neither O(digests) nor O(lock_file) has the checksums of their files.
      - C(PACKAGE=VERSION) accepts one version, and C(PACKAGE) all of them.
      - The download needs HTTPS. If a checksum is published beside the file, the file must have it.
    type: list
    elements: str
    default: []
  state:
    description:
      - V(fetched) does only the work of the control node. Run it for all hosts first, with C(any_errors_fatal). A wrong file then stops the
        play before anything is installed.
      - V(present) also installs the files on the host.
      - V(observed) only reports what is installed. The action plugin uses it if the fact C(host_observation) is missing.
    type: str
    choices: [fetched, present, observed]
    default: present
  files:
    description:
      - The files that the host should have. The action plugin sets this from O(packages).
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - Absolute path on the host.
        type: path
        required: true
      sha256:
        description:
          - Expected SHA-256 of the file.
        type: str
        required: true
      mode:
        description:
          - Permission bits, four octal digits.
        type: str
        required: true
      size:
        description:
          - Size of the file in bytes.
        type: int
        default: 0
      offset:
        description:
          - Offset of its compressed content in O(bundle).
        type: int
      length:
        description:
          - Length of its compressed content in bytes.
        type: int
      url:
        description:
          - URL from which the host downloads it.
        type: str
      member:
        description:
          - Its path in the archive, if the URL is that of an archive.
        type: str
  quick:
    description:
      - Whether to give up a download early, and return its file in C(failed_downloads). Nothing is installed then. The action plugin sets this.
    type: bool
    default: false
  proxy_environment:
    description:
      - Environment variables for the downloads of the host. The action plugin sets this from O(proxy).
    type: dict
    default: {}
  symlinks:
    description:
      - The links that the host should have. The action plugin sets this from O(packages) and O(links).
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - Absolute path on the host.
        type: path
        required: true
      target:
        description:
          - Target of the link.
        type: path
        required: true
  bundle:
    description:
      - Path of the bundle on the host. The module deletes it. The action plugin sets this.
    type: path
notes:
  - Hosts with the architectures amd64 and arm64 are supported.
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import os
from typing import Any

from ansible.module_utils.urls import open_url

from ..module_utils import _module
from ..module_utils._artifacts import _apply, _observe
from ..module_utils._host import _files, _host

LOW_PRIORITY = 15
"""Nice level for unpacking, of at most 19."""

ARGUMENT_SPEC: dict[str, Any] = {
    "packages": {"type": "dict", "default": {}},
    "kinds": {"type": "list", "elements": "str", "default": []},
    "versions": {"type": "dict", "default": {}},
    "architecture": {"type": "str"},
    "destination": {"type": "path", "default": "/opt/quorate"},
    "links": {"type": "str", "default": "/usr/local/bin"},
    "images": {"type": "bool", "default": False},
    "source": {"type": "str", "choices": ["official", "mirror", "directory"], "default": "official"},
    "mirror": {"type": "str"},
    "directory": {"type": "path"},
    "trial_version": {"type": "str"},
    "unpacked_bundle": {"type": "path"},
    "cache": {"type": "path", "default": "~/.cache/quorate/downloads"},
    "delivery": {"type": "str", "choices": ["push", "pull"], "default": "push"},
    "proxy": {"type": "dict", "default": {}},
    "lock_file": {"type": "path"},
    "digests": {"type": "path"},
    "accept_unpinned": {"type": "list", "elements": "str", "default": []},
    "state": {"type": "str", "choices": ["fetched", "present", "observed"], "default": "present"},
    # Set by the action plugin.
    "files": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "path": {"type": "path", "required": True},
            "sha256": {"type": "str", "required": True},
            "mode": {"type": "str", "required": True},
            "size": {"type": "int", "default": 0},
            "offset": {"type": "int"},
            "length": {"type": "int"},
            "url": {"type": "str"},
            "member": {"type": "str"},
        },
    },
    "quick": {"type": "bool", "default": False},
    "proxy_environment": {"type": "dict", "default": {}},
    "symlinks": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {"path": {"type": "path", "required": True}, "target": {"type": "path", "required": True}},
    },
    "bundle": {"type": "path"},
}


def _run(module: _module.HostModule) -> dict[str, Any]:
    params = module.params
    # Python prefers the names in lower case.
    os.environ.update({name.lower(): value for name, value in params["proxy_environment"].items()})
    with _files.hold_lock("artifacts"):
        digests = _files.DigestCache(_observe.DIGESTS).load()
        remedy = "Check that this host or the control node reaches the server"
        installer = _apply.ArtifactInstaller(params, digests, open_url=open_url, download_remedy=remedy)
        changed = False
        try:
            if params["state"] == "present" and not module.check_mode:
                # Hundreds of megabytes are unpacked. Running services keep priority.
                os.nice(LOW_PRIORITY)
                changed = installer.apply()
                if installer.failed_downloads:
                    return {"changed": False, "failed_downloads": installer.failed_downloads}
                if params["bundle"]:
                    _observe.remove_leftovers(params["bundle"])
                for retry in installer.retries:
                    module.warn(f"A download was retried: {retry}.")
                for path in installer.find_conflicting_links():
                    module.warn(f"{path} stays as it is, because it was not made by this collection.")
            return {"changed": changed, "observation": {"artifacts": installer.observe()}}
        finally:
            digests.save()
            if params["bundle"]:
                _files.remove_file(params["bundle"])


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError):
        result = _run(module)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
