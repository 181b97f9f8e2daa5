"""The image of hardened virtual machines."""

from __future__ import annotations

import subprocess

from lab import hardening


def generate(*rules):
    """A script in the format of `oscap xccdf generate fix`, in which each rule prints its name."""
    script = "#!/usr/bin/env bash\n"
    for number, rule in enumerate(rules, 1):
        name = f"'{hardening.RULE_PREFIX}{rule}'"
        script += f"####\n# BEGIN fix ({number} / {len(rules)}) for {name}\n####\necho {rule}\n# END fix for {name}\n\n"
    return script


def test_script_has_the_remediations_in_their_order_without_those_that_are_left_out():
    generated = generate(
        "sudo_add_use_pty", "service_timesyncd_enabled", "aide_build_database", "package_aide_installed"
    )
    commands = [line for line in hardening.build_script(generated).splitlines() if line.startswith("echo")]
    assert commands == ["echo sudo_add_use_pty", "echo package_aide_installed"]


def test_build_script_has_valid_syntax():
    subprocess.run(["sh", "-n"], input=hardening.BUILD, text=True, check=True)
