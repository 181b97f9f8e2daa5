"""A further control node on this machine, whose runs a test can pause, cut off and crash."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from tests.runner import prepare_job

from .environments import install_collection
from .playbook import Run, environment, kill_process_tree, playbook_command
from .wait import wait_until

# It fails for the addresses in the file cut.
SSH = '#!/bin/sh\nfor word; do grep -qFx -e "$word" "${0%/*}/cut" && { echo "No route to host" >&2; exit 255; }; done\nexec ssh "$@"\n'


class Colleague:
    """A person who runs playbooks from a copy of the inventory. The name of the folder is theirs."""

    def __init__(self, folder: Path, inventory: Path) -> None:
        self.folder, self.process = folder, None
        shutil.copytree(inventory, folder / "inventory", ignore=shutil.ignore_patterns("snapshots", "status"))
        (folder / "ssh").write_text(SSH)
        (folder / "ssh").chmod(0o700)
        self.cut_off()
        wait = f"touch {folder}/paused; until [ -e {folder}/go ]; do sleep 0.2; done"
        # Outside of the checkout. There it would count as a setting, which the run of a colleague must not undo.
        self.pause_hook = folder.with_name(f"pause-{folder.name}.yml")
        self.pause_hook.write_text(
            json.dumps([{"name": "Pause", "ansible.builtin.debug": {"msg": f"{{{{ lookup('pipe', '{wait}') }}}}"}}])
        )

    def cut_off(self, *addresses):
        (self.folder / "cut").write_text("\n".join(addresses))

    def start(self, name, *arguments, **variables):
        variables = {"ansible_ssh_executable": str(self.folder / "ssh"), **variables}
        command = playbook_command(
            name, inventory=self.folder / "inventory", arguments=(*arguments, f"--extra-vars={json.dumps(variables)}")
        )
        with (self.folder / "log").open("w") as log:
            settings = {**environment(), "GITLAB_USER_LOGIN": self.folder.name}
            self.process = subprocess.Popen(command, stdout=log, stderr=log, stdin=subprocess.DEVNULL, env=settings)
        return self

    def pause_at(self, hook, **variables):
        self.start("site", cluster_hooks={hook: str(self.pause_hook)}, **variables)
        wait_until(
            f"the hook {hook}", lambda: (self.folder / "paused").exists() or self.process.poll() is not None, within=240
        )
        assert self.process.poll() is None, self.result().last_lines

    def result(self) -> Run:
        (self.folder / "go").touch()
        return Run(self.process.wait(600), (self.folder / "log").read_text())

    def run(self, name, *arguments, **variables) -> Run:
        return self.start(name, *arguments, **variables).result()

    def job(self, name, *options, **variables) -> Run:
        """Run a playbook with ansible-runner in a new folder, which has only the inventory and no ansible.cfg."""
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        shutil.copytree(self.folder / "inventory/group_vars", folder / "inventory/group_vars")
        shutil.copy(self.folder / "inventory/hosts.yml", folder / "inventory")
        playbook, inventory = f"- import_playbook: quorate.kubernetes.{name}", folder / "inventory/hosts.yml"
        command, settings = prepare_job(
            folder, playbook, inventory=inventory, options=" ".join(options), variables=variables
        )
        settings["ANSIBLE_COLLECTIONS_PATH"] = str(install_collection(folder).parent)
        settings.update(
            ANSIBLE_NOCOLOR="1", CI_PROJECT_DIR=str(folder), HOME=os.environ["HOME"], PATH=os.environ["PATH"]
        )
        done = subprocess.run(
            command, env=settings, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        )
        return Run(done.returncode, done.stdout + done.stderr)

    def use(self, remote):
        (self.folder / "inventory/group_vars/all/remote.json").write_text(json.dumps(remote))
        return self

    def crash(self):
        """End the run with its renewers, which have its command line."""
        if not self.process:
            return
        kill_process_tree(self.process.pid)
        for path in Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                if str(self.folder / "inventory").encode() in path.read_bytes():
                    os.kill(int(path.parent.name), signal.SIGKILL)
        self.process.wait()
