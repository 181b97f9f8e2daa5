"""An ordinary user with a new home and a fresh clone, who pastes the blocks of a page into one terminal.

python -m tests.manual.new_user FOLDER types the installation of the README, and leaves the user's home in this folder.
"""

from __future__ import annotations

import contextlib
import getpass
import os
import pwd
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from tests.manual.pages import ROOT
from tests.manual.reader import Reader

ACCOUNT = "quorate-reader"
CLONE = "quorate.kubernetes"
# How this machine reaches PyPI. No other variable of the tests gets into the terminal.
OF_THE_MACHINE = re.compile(r"PIP_(?!CACHE_DIR).*|SSL_CERT_.*|REQUESTS_CA_BUNDLE|(?i:(https?|no)_proxy)")


@dataclass(kw_only=True)
class NewUser(Reader):
    """The directory and the variables that one block leaves are those of the next."""

    home: Path
    account: pwd.struct_passwd

    @property
    def clone(self) -> Path:
        return self.home / CLONE

    @property
    def log(self) -> Path:
        return self.home.parent / "terminal.log"

    def write(self, path: str, text: str) -> None:
        self.type(f"mkdir -p {shlex.quote(str(Path(path).parent))}; printf %s {shlex.quote(text)} >{shlex.quote(path)}")

    def give(self, source: Path, path: str) -> Path:
        """Copy a file or a directory into the home."""
        target = self.home / path
        target.parent.mkdir(parents=True, exist_ok=True)
        subprocess.run(["cp", "--archive", "--reflink=auto", source, target], check=True)
        self.take_home()
        return target

    def take_home(self) -> None:
        subprocess.run(["chown", "--recursive", f"{self.account.pw_uid}:{self.account.pw_gid}", self.home], check=True)

    def start_shell(self, commands: str) -> subprocess.CompletedProcess[str]:
        state = self.home / ".terminal"
        identity = {"user": self.account.pw_uid, "group": self.account.pw_gid, "extra_groups": []}
        done = subprocess.run(
            ["bash", "-e", "-o", "pipefail", "-c", f"trap 'env -0 >{state}' EXIT\n{commands}"],
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
            **(identity if os.getuid() == 0 else {}),
        )
        self.environment = dict(entry.split("=", 1) for entry in state.read_text("utf-8").split("\0")[:-1])
        self.directory = Path(self.environment["PWD"])
        return done


@contextlib.contextmanager
def create(folder: Path, *, ansible: str = "", real: Mapping[str, str] | None = None) -> Iterator[NewUser]:
    """Make a user whose terminal is in the clone. Their home is below a folder that every account may enter.

    Args:
        folder: it is empty.
        ansible: the version of ansible-core that pip is to choose, such as 2.19. By default that of the tests.
        real: what stands in the lab for the addresses of the pages.
    """
    found = subprocess.run([ROOT / "tests/gate/python.sh", ansible], stdout=subprocess.PIPE, text=True, check=True)
    release, python = found.stdout.strip().split(" ", 1)
    folder.chmod(0o755)
    home = folder / "home"
    (folder / "constraints.txt").write_text(f"ansible-core=={release}\n", encoding="utf-8")
    subprocess.run([ROOT / "tests/gate/copy_collection.sh", home / CLONE], stdout=subprocess.DEVNULL, check=True)
    with _open_account(home) as account:
        environment = {name: value for name, value in os.environ.items() if OF_THE_MACHINE.fullmatch(name)}
        environment.update(
            HOME=str(home),
            USER=account.pw_name,
            LANG="C.UTF-8",
            PATH=f"{home}/bin:/usr/local/bin:/usr/bin:/bin",
            PIP_CONSTRAINT=str(folder / "constraints.txt"),
        )
        user = NewUser(home / CLONE, real or {}, environment, home=home, account=account)
        _provide_python(user, Path(python))
        user.type("git config --global user.name Reader && git config --global user.email reader@example.org")
        user.type("git commit --quiet --message 'The files of the checkout'")
        yield user


@contextlib.contextmanager
def _open_account(home: Path) -> Iterator[pwd.struct_passwd]:
    """Root is no ordinary user, so it adds an account for a while."""
    if os.getuid() != 0:
        yield pwd.getpwnam(getpass.getuser())
        return
    _close_account()  # That of a killed test
    subprocess.run(["useradd", "--no-create-home", f"--home-dir={home}", "--shell=/bin/bash", ACCOUNT], check=True)
    try:
        yield pwd.getpwnam(ACCOUNT)
    finally:
        _close_account()


def _close_account() -> None:
    # Shared SSH connections outlive a run.
    subprocess.run(["userdel", "--force", ACCOUNT], stderr=subprocess.DEVNULL, check=False)


def _provide_python(user: NewUser, python: Path) -> None:
    """Make this interpreter the user's python3. One in the home of root is copied, because others cannot read it."""
    (user.home / "bin").mkdir()
    if os.getuid() == 0 and python.is_relative_to(Path.home()):
        prefix = user.give(python.parents[1], "python")
        python = prefix / "bin" / python.name
        # A Python of pyenv looks for its library where it was built.
        for library in prefix.glob("lib/libpython*"):
            (user.home / "bin" / library.name).symlink_to(library)
        user.environment["LD_LIBRARY_PATH"] = str(user.home / "bin")
    # With a link, venv would look for the standard library beside the link.
    (user.home / "bin/python3").write_text(f'#!/bin/sh\nexec {shlex.quote(str(python))} "$@"\n', encoding="utf-8")
    (user.home / "bin/python3").chmod(0o755)
    user.take_home()


def main(target: Path) -> None:
    folder = Path(tempfile.mkdtemp(prefix="quorate-"))
    with create(folder) as user:
        print(user.follow("readme-install").output)
    # The scenario runs as the user of the tests, and Molecule deletes the target. The programs of pip name the former path.
    subprocess.run(["chown", "--recursive", f"{os.getuid()}:{os.getgid()}", user.home], check=True)
    shutil.rmtree(target, ignore_errors=True)
    shutil.move(user.home, target)
    user.home.symlink_to(target)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
