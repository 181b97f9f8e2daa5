"""Draws expressions and templates in the forms that people write. Ansible accepts them all in a task of their role."""

from __future__ import annotations

import random
import re
from pathlib import Path

USER_VARIABLES = {
    "site_number": 41,
    "site_word": "blue",
    "site_through_own": "{{ site_word }}-{{ site_number }}",
    "site_through_other": "{{ addons_storage_class | default('none') }}",
    "pki_certificate_days": 300,
}

# Variables that nobody sets, by the role that has their default.
DEFAULTS = {
    "etcd": ["etcd_snapshot_keep", "etcd_ready_timeout"],
    "masters": ["masters_ready_timeout"],
    "workers": ["workers_ready_timeout", "container_runtime_name", "container_runtime_socket"],
    "cluster": ["cluster_api_port", "cluster_name"],
    "addons": ["addons_storage_directory"],
}

# NAME has to be defined.
PLAIN_FORMS = [
    "{{ NAME }}",
    "{{ NAME | string | upper }}",
    "{{ lookup('vars', 'HEAD' ~ 'TAIL') }}",
    "{% for item in [NAME, 1] %}{{ item }}{% endfor %}",
]
GUARDED_FORMS = [
    "{{ NAME | default(3) }}",
    "{{ NAME | d('empty', true) }}",
    "{{ site_unset | default(NAME | default('neither')) }}",
    "{{ 'set' if NAME is defined else 'unset' }}",
    "{% if NAME is undefined %}unset{% else %}{{ NAME }}{% endif %}",
    "{% set copy = NAME | default(5) %}{{ copy }}",
    "{{ lookup('ansible.builtin.env', 'SITE_UNSET') or NAME | default(6) }}",
    "{{ lookup('vars', 'HEAD' ~ 'TAIL', default=8) }}",
    "{{ query('varnames', '^NAME$') | length }}",
    "{{ 'NAME' in vars }}",
    "{{ hostvars[groups.masters[0]]['NAME'] | default(9) }}",
]

OTHER_DELIMITERS = {"{{": "[%", "}}": "%]", "{%": "<%", "%}": "%>"}
HEADER = (
    "#jinja2:variable_start_string:'[%', variable_end_string:'%]', block_start_string:'<%', block_end_string:'%>'\n"
)


class Writer:
    """Writes the texts of a user, and keeps the files of templates in a folder."""

    def __init__(self, seed: int, folder: Path) -> None:
        self._random = random.Random(seed)  # noqa: S311 - no secret
        self._folder = folder

    def draw_expression(self, role: str, source: str, *, direct: bool = False) -> str:
        """C(source) is where its variable is from: user, nowhere, or a key of DEFAULTS."""
        names = {"user": list(USER_VARIABLES), "nowhere": ["site_unset"], **DEFAULTS}[source]
        name = self._random.choice(names)
        forms = GUARDED_FORMS + (PLAIN_FORMS if source in ("user", role) else [])
        form = self._random.choice([form for form in forms if not (direct and re.search("vars|varnames", form))])
        return form.replace("NAME", name).replace("HEAD", name[:4]).replace("TAIL", name[4:])

    def draw_flags(self, role: str, sources: list[str]) -> dict[str, str]:
        drawn = [self.draw_expression(role, source) for source in sources * 4]
        return {f"drawn-{number}": f"is-{expression}" for number, expression in enumerate(drawn)}

    def draw_template(self, role: str, layout: str) -> str:
        """Write a template in a folder of its own, and return its path. The files beside it have the same names in each."""
        folder = self._folder / f"{role}-{layout}"
        folder.mkdir(parents=True)
        # One form that hides what it reads would turn off all shortcuts for the template.
        direct = layout in ("header", "plain")
        drawn = [self.draw_expression(role, source, direct=direct) for source in ["user", "nowhere", *DEFAULTS] * 3]
        # Not each of the drawn ones has a variable that only the role defines.
        drawn.append(f"{{{{ {DEFAULTS[role][0]} }}}}")
        text = "".join(f"# {expression};\n" for expression in drawn) + "[Install]\nWantedBy=timers.target\n"
        if layout == "header":
            for usual, other in OTHER_DELIMITERS.items():
                text = text.replace(usual, other)
            text = HEADER + text
        elif layout == "json":
            text = '{"drawn": ["' + '", "'.join(drawn) + '"], "empty": null}\n'
        elif layout == "macro":
            (folder / "beside.j2").write_text(f"{{% macro lines() %}}{text}{{% endmacro %}}")
            text = "{% from 'beside.j2' import lines with context %}{{ lines() }}\n"
        elif layout != "plain":
            (folder / "beside.j2").write_text(text)
            use = (
                "{% include 'beside.j2' %}"
                if layout == "include"
                else f"{{{{ lookup('template', '{folder}/beside.j2') }}}}"
            )
            text = f"{use}# {{{{ ansible_managed }}}}\n"
        (folder / "main.j2").write_text(text)
        return str(folder / "main.j2")

    def shuffle(self, items) -> list:
        return self._random.sample(list(items), len(items))
