# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: parses and checks the settings of an add-on that has a Helm chart."""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ....module_utils import _names
from ....module_utils._problem import Problem, show, show_name
from ..._common._plain import to_plain
from ..._settings._model import ProblemTexts
from ..._settings._values import _value_reader, _value_types

OCI_SCHEME = "oci://"
MAX_RELEASE_LENGTH = 53

_NAME = r"[A-Za-z0-9][A-Za-z0-9._-]*"
_HOST = rf"(?:{_NAME}|\[[0-9A-Fa-f:]+\])(?::[0-9]{{1,5}})?"
_REFERENCE = re.compile(rf"{OCI_SCHEME}{_HOST}(?:/{_NAME})+")
_REPOSITORY = re.compile(rf"https?://{_HOST}(?:/[A-Za-z0-9._~%+/-]*)?")
_VERSION = re.compile(r"v?[0-9]+\.[0-9]+\.[0-9]+(?:-[0-9A-Za-z.-]+)?(?:\+[0-9A-Za-z.-]+)?")


class ChartError(Exception):
    """A chart or its release cannot be used. The message has no secret."""


@dataclasses.dataclass(frozen=True)
class Chart:
    """The chart of an add-on. The attributes are its keys in C(addons_extra), which docs/addons.md#install-helm-charts explains."""

    release: str
    namespace: str = "default"
    chart: str = ""
    version: str = ""
    repository: str = ""
    username: str = dataclasses.field(default="", repr=False)
    password: str = dataclasses.field(default="", repr=False)
    ca_file: str = ""
    plain_http: bool = False
    values: Mapping[str, Any] = dataclasses.field(default_factory=dict, repr=False)
    values_files: Sequence[str] = ()
    rollback: bool = True
    skip_crds: bool = False

    @classmethod
    def from_settings(cls, name: str, settings: Mapping[str, Any]) -> Chart:
        """Parse the settings of an add-on. Raises C(VariableError) if a key has the wrong type."""
        given = {key: to_plain(settings[key]) for key in KEYS if key in settings}
        typed = _value_reader.read(given, _value_types.ADDON, place=f"addons_extra.{show_name(str(name))}")
        return cls(**{"release": str(name), **typed})

    @property
    def title(self) -> str:
        return f"{self.namespace}/{self.release}"

    @property
    def is_oci(self) -> bool:
        return self.chart.startswith(OCI_SCHEME)

    @property
    def is_remote(self) -> bool:
        return self.is_oci or bool(self.repository)


KEYS = tuple(field.name for field in dataclasses.fields(Chart))


def resolve_path(name: str, directory: str) -> str:
    return os.path.abspath(os.path.join(directory, os.path.expanduser(name)))


def check_chart(name: str, settings: Mapping[str, Any], *, directory: str) -> Iterator[Problem]:
    """Yield what is wrong with the keys of a chart.

    Relative paths begin at C(directory). No message quotes a URL, a login or a value.
    """
    try:
        chart = Chart.from_settings(name, settings)
    except _value_reader.VariableError as error:
        yield from error.problems
        return
    problems = [*_check_names(chart), *_check_source(chart, directory), *_check_files(chart, directory)]
    for what, remedy in problems:
        yield Problem(what=f"addons_extra.{show_name(str(name))}.{what}", remedy=remedy)


def _check_names(chart: Chart) -> ProblemTexts:
    if len(chart.release) > MAX_RELEASE_LENGTH or not all(map(_names.is_label, chart.release.split("."))):
        yield (
            f"release is {show(chart.release)}, which Helm does not accept",
            f"Set release to at most {MAX_RELEASE_LENGTH} lower-case letters, digits and hyphens",
        )
    if not _names.is_label(chart.namespace):
        yield (
            f"namespace is {show(chart.namespace)}, which Kubernetes does not accept",
            "Use at most 63 lower-case letters, digits and hyphens",
        )


def _check_source(chart: Chart, directory: str) -> ProblemTexts:
    if chart.version and not _VERSION.fullmatch(chart.version):
        yield f"version is {show(chart.version)}, which is not an exact version", "Name one version, such as 1.2.3"
    if chart.plain_http and not chart.is_oci:
        yield f"plain_http is only for a chart that begins with {OCI_SCHEME}", "Remove it"
    if chart.is_remote:
        yield from _check_remote_source(chart)
    else:
        yield from _check_local_source(chart, directory)


def _check_remote_source(chart: Chart) -> ProblemTexts:
    if not chart.version:
        yield "version is missing, so two runs could install different charts", "Name one version, such as 1.2.3"
    if bool(chart.username) != bool(chart.password):
        missing_key = "password" if chart.username else "username"
        yield f"{missing_key} is missing", "Set both username and password, or neither"
    if chart.repository.startswith(OCI_SCHEME) or (chart.is_oci and chart.repository):
        yield (
            "repository cannot be used with a chart in an OCI registry",
            f"Remove it, and set chart to {OCI_SCHEME}HOST/PATH/NAME",
        )
    elif chart.is_oci:
        if not _REFERENCE.fullmatch(chart.chart):
            yield (
                f"chart is not {OCI_SCHEME}HOST/PATH/NAME",
                "Move a tag to version, and a login to username and password",
            )
    elif not _REPOSITORY.fullmatch(chart.repository):
        yield (
            "repository is not https://HOST/PATH",
            "Name the URL that 'helm repo add' takes. Move a login to username and password",
        )
    elif not re.fullmatch(_NAME, chart.chart):
        yield "chart is not a valid chart name", "Name it as the repository does, without a prefix and a slash"


def _check_local_source(chart: Chart, directory: str) -> ProblemTexts:
    path = resolve_path(chart.chart, directory)
    if not chart.chart:
        yield "chart is missing", "Name a chart"
    elif "://" in chart.chart:
        yield "chart is a URL", "Set repository, chart and version. Or download the archive, and name its path"
    elif not os.path.isfile(path) and not os.path.isfile(os.path.join(path, "Chart.yaml")):
        yield (
            f"chart is {show(chart.chart)}, which is neither a file nor a directory with a Chart.yaml",
            f"Correct the path. A relative one begins at {directory}. For a chart of a repository, set repository",
        )
    else:
        for key in ("username", "password", "ca_file"):
            if getattr(chart, key):
                yield f"{key} has no effect on a local chart", "Remove it"


def _check_files(chart: Chart, directory: str) -> ProblemTexts:
    files = [("values_files", name) for name in chart.values_files]
    if chart.ca_file:
        files.append(("ca_file", chart.ca_file))
    for key, name in files:
        if not name.isprintable():
            yield f"{key} has something other than a path", "Name the file, and not its content"
        elif not os.path.isfile(resolve_path(name, directory)):
            yield (
                f"{key} names {show(name)}, which is not a file on the control node",
                f"Correct the path. A relative one begins at {directory}",
            )
