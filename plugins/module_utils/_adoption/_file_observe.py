# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what still uses kubeadm's credentials on an adopted host."""

from __future__ import annotations

import base64
import contextlib
import glob
import os
import re
from collections.abc import Iterator

from .. import _pem
from .._host import _files, _host, _http
from .._kubernetes import _client, _observe
from . import _file_uses, _survey_model
from ._file_uses import FileReport, FileUse

CRON_JOBS = _client.Resource("/apis/batch/v1", "cronjobs", namespaced=True)
JOB_FILES = (
    "/etc/cron.*/*",
    "/etc/crontab",
    "/etc/keepalived/*.conf",
    "/etc/systemd/system/*.service",
    "/etc/systemd/system/*.service.d/*.conf",
    "/var/spool/cron/*",
    "/var/spool/cron/crontabs/*",
    # A static pod may have no mirror pod in the API.
    f"{_survey_model.MANIFESTS}/*",
)
MAX_FILE_BYTES = 2**18
ANSWER_SECONDS = 10


def observe(*, node: str, server: str) -> FileReport:
    """Search the jobs of this host, its pods, and on a master the CronJobs. The result has no secret."""
    uses = list(find_in_host_files())
    problem = ""
    try:
        uses += _find_in_api(node, server)
    except (_host.HostError, _client.KubernetesError) as error:
        problem = str(error)

    certificates = {}
    needed: set[str] = set()
    for path in {use["path"] for use in uses}:
        if os.path.isfile(path):
            certificates[path], source = read_certificate(path)
            needed.update((path, source, os.path.realpath(path), os.path.realpath(source)))
    uses = [use for use in uses if use["is_certain"] or use["path"] in certificates]
    return {"uses": uses, "certificates": certificates, "needed": sorted(needed), "problem": problem}


def find_in_host_files() -> Iterator[FileUse]:
    """Search cron jobs, units and static pods, and the scripts that they name."""
    texts = {}
    for pattern in JOB_FILES:
        texts.update({path: _read_text(path) for path in glob.glob(pattern) if not _is_of_kubeadm(path)})
    code = re.sub(r"(?m)^\s*#.*", "", "\n".join(texts.values()))
    for path in set(re.findall(r"/[\w./-]+", code)):
        # Reading a file of the kernel may block.
        if not path.startswith(("/dev/", "/proc/", "/sys/")) and _read_text(path, 2) == "#!":
            texts[path] = _read_text(path)
    for path, text in sorted(texts.items()):
        yield from _file_uses.find_in_text(f"file {path}", text)


def _is_of_kubeadm(path: str) -> bool:
    manifests = [f"{_survey_model.MANIFESTS}/{name}.yaml" for name in _survey_model.STATIC_PODS]
    return path in manifests or "/kubelet.service" in path


def _find_in_api(node: str, server: str) -> list[FileUse]:
    context = _http.create_tls_context(
        ca=_observe.KUBERNETES_CA, certificate=_observe.KUBELET_CERTIFICATE, key=_observe.KUBELET_KEY
    )
    client = _client.Client(server, context=context, timeout=ANSWER_SECONDS, retry_seconds=2)
    uses = []
    for pod in client.list_objects(_client.PODS.path(), query=_client.select_by_field("spec.nodeName", node)):
        uses += _file_uses.find_in_object("pod", pod)
    if os.path.exists(_observe.CONTROLLER_CERTIFICATE):
        client = _observe.connect_as_controller(server, timeout=ANSWER_SECONDS)
        for cron_job in _client.iterate_objects(client, CRON_JOBS.path()):
            uses += _file_uses.find_in_object("CronJob", cron_job)
    return uses


def read_certificate(path: str) -> tuple[str, str]:
    """Return the certificate of a key or a kubeconfig as PEM, and the file that has it."""
    source = re.sub(r"\.key$", ".crt", path)
    text = _read_text(source)
    # Hosts have no parser for YAML.
    setting = re.search(r"""client-certificate(-data)?"?: *["']?([^\s"',]+)""", text)
    if setting and setting[1]:
        with contextlib.suppress(ValueError):
            text = base64.b64decode(setting[2]).decode()
    elif setting:
        source = os.path.join(os.path.dirname(path), setting[2])
        text = _read_text(source)
    certificates = _pem.find_blocks(text, _pem.CERTIFICATE)
    return certificates[0].text if certificates else "", source


def _read_text(path: str, size: int = MAX_FILE_BYTES) -> str:
    if not os.path.isfile(path):
        return ""
    return _files.read_text(path, size)
