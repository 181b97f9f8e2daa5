"""The disk and the units of a played host, and the modules that only change those."""

from __future__ import annotations

import base64
import dataclasses
import json
import re
import shutil
import time
from pathlib import Path
from typing import Self

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import (
    _model,
    _observe,
    _timer_plan,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model as _pki_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from tests import claims

# All played hosts share a key, which protects nothing.
KEY = ec.derive_private_key(1, ec.SECP256R1())
REQUEST = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([])).sign(KEY, hashes.SHA256())
SECTIONS = ("artifacts", "certificates", "components", "contents", "data", "files", "objects")
CHECK = "_ansible_check_mode"


class Failure(Exception):
    """The module fails with this message."""


class Machine:
    """Its state is one file. C(contents) there has the text of each file that a run wrote."""

    def __init__(self, folder: Path, name: str) -> None:
        self.name, self.folder = name, folder
        self.state = json.loads((folder / f"{name}.json").read_text())
        self.root = folder / name
        """Has the real files of its lock, its history, its records and its snapshots."""
        self.rollback_file = folder / f"{name}.rollback"
        """Has the C(contents) with which a component was started before the last rollback."""

    @classmethod
    def create(cls, folder: Path, name: str, address: str) -> Self:
        (folder / f"{name}.json").write_text(
            json.dumps({"address": address, "node": None, **{one: {} for one in SECTIONS}})
        )
        (folder / ".addresses").mkdir(exist_ok=True)
        (folder / ".addresses" / address).write_text(name)
        return cls(folder, name)

    def versions(self) -> dict[str, str]:
        """The version of each package whose directory its files name."""
        return dict(re.findall(r"/opt/quorate/(\w+)/(\d[\w.-]*)", "\n".join(self.state["contents"].values())))

    def save(self) -> None:
        (new := self.folder / f"{self.name}.new").write_text(json.dumps(self.state))
        new.replace(self.folder / f"{self.name}.json")

    def empty(self) -> None:
        """Replace it by a new machine with the same name and address. Its Node and its member of etcd stay in the cluster."""
        self.state = {"address": self.state["address"], "node": self.state["node"], **{one: {} for one in SECTIONS}}
        shutil.rmtree(self.root, ignore_errors=True)
        self.save()

    def runs(self, component: str) -> bool:
        return (
            not self.state.get("dead")
            and self.state["components"].get(component, {}).get("unit", {}).get("active") == "active"
        )

    def version(self, component: str) -> str:
        return Path(self.state["components"][component]["unit"]["program"]).parent.name

    def emulated(self, component: str) -> str:
        """The minor version that a component emulates; empty if none."""
        unit = self.state["contents"].get(f"/etc/systemd/system/{component}.service", "")
        return "".join(re.findall(r"--emulated-version=(\S+)", unit))

    def path(self, path: str) -> Path:
        """Where it keeps a file that is no text."""
        return self.root / path.lstrip("/")

    def other(self, name: str) -> Self:
        return self if name == self.name else type(self)(self.folder, name)

    def everyone(self) -> list[Self]:
        return [self.other(path.stem) for path in sorted(self.folder.glob("*.json"))]

    def at(self, url: str) -> Self | None:
        """The host that a URL or ADDRESS:PORT leads to from here."""
        address = url.rpartition("/")[2].rpartition(":")[0]
        if address == "127.0.0.1":
            return self
        known = self.folder / ".addresses" / address
        return self.other(known.read_text()) if known.is_file() else None

    def balanced(self, path: str) -> list[str]:
        """ADDRESS:PORT of the servers in a configuration of haproxy."""
        return list(dict.fromkeys(re.findall(r"(?m)^ +server \S+ (\S+:\d+)", self.state["contents"].get(path, ""))))

    # --- modules of Ansible

    def ping(self, _given):
        return {"ping": "pong"}

    def stat(self, _given):
        return {"stat": {"exists": False}}

    def copy(self, given):
        sent, target = self.path(given["src"]), given["dest"]
        if found := self.state["files"].get(target):
            self._write(_model.File(target, sent.read_text(), found["mode"], found["owner"], found["group"]))
        else:
            self.path(target).parent.mkdir(parents=True, exist_ok=True)
            sent.replace(self.path(target))
        return {"changed": True, "dest": target}

    def file(self, given):
        path, below = self.path(given["path"]), f"{given['path']}/"
        if given["state"] != "absent" or given.get(CHECK):
            return {}
        if path.is_dir():
            shutil.rmtree(path)
        path.unlink(missing_ok=True)
        for section in ("certificates", "contents", "files"):
            self.state[section] = {
                name: one for name, one in self.state[section].items() if not f"{name}/".startswith(below)
            }
        return {"changed": True}

    def slurp(self, given):
        if given["src"] not in self.state["contents"]:
            raise Failure(f"file not found: {given['src']}")
        return {
            "content": base64.b64encode(self.state["contents"][given["src"]].encode()).decode(),
            "encoding": "base64",
        }

    def lineinfile(self, given):
        """For files of one line."""
        if not given.get(CHECK):
            self.path(given["path"]).parent.mkdir(parents=True, exist_ok=True)
            self.path(given["path"]).write_text(given["line"])
        return {"changed": True}

    # --- what the action reboot of Ansible asks

    def setup(self, _given):
        return {
            "ansible_facts": {
                "ansible_distribution": "Debian",
                "ansible_distribution_version": "12",
                "ansible_os_family": "Debian",
            }
        }

    def find(self, given):
        return {"files": [{"path": f"{given['paths'][0]}/{name}"} for name in given["patterns"]]}

    def boot_id(self, _given):
        return {"boot": str(self.state.get("boots", 1))}

    def shutdown(self, _given):
        """It is back at once, and its units run as before."""
        self.state["boots"] = self.state.get("boots", 1) + 1
        return {"changed": True}

    # --- modules of the collection

    def history_info(self, given):
        return {
            "runs": [
                json.loads(path.read_text())
                for path in sorted(claims.history(self.root).glob("*.json"))[-int(given["number"]) :]
            ]
        }

    def images(self, given):
        missing = [name for name in given["names"] if name not in self.state.get("images", [])]
        self.state["images"] = given["names"]
        return {"changed": bool(missing), "plan": [f"+ {name}" for name in missing]}

    def package_locks_info(self, _given):
        return {"holders": []}

    def package_upgrades_info(self, _given):
        return {"packages": []}

    def units_info(self, _given):
        """C(journal) in its state is that of each unit."""
        journals = {name: self.state.get("journal", f"Started {name}.\n") for name in self.state["components"]}
        units = [text for path, text in self.state["contents"].items() if path.endswith(".service")]
        return {"units": "\n".join(["### Failed units", *units]), "journals": journals, "problems": []}

    def artifacts(self, given):
        self.state["artifacts"].update({one["path"]: one["sha256"] for one in given["files"]})
        self.state["artifacts"].update({one["path"]: f"link:{one['target']}" for one in given["symlinks"]})
        return {"changed": True, "observation": {"artifacts": self.state["artifacts"]}}

    def certificates(self, given):
        if given["state"] == "requested":
            request = {"pem": REQUEST.public_bytes(serialization.Encoding.PEM).decode(), "new_key": True}
            return {"requests": {one["path"]: request for one in given["certificates"]}}
        for one in given.get("certificates", ()):
            self._write(
                _model.File(one["path"], one["content"], _pki_model.CERTIFICATE_MODE, one["owner"], one["group"])
            )
            self._write(_model.File(one["key"], "", "0600", one["owner"], one["group"]))
            about = {"key": one["key"], "key_matches": True, "public_key": _x509.hash_public_key(KEY.public_key())}
            self.state["certificates"][one["path"]] = {"pem": one["content"], "authority": one["authority"], **about}
        for one in given.get("trust", ()):
            self._write(_model.File(one["path"], one["content"], one["mode"], one["owner"], one["group"]))
        for path in given.get("retired") or ():
            self.state["certificates"].pop(path, None)
        return {
            "changed": given["state"] == "present",
            "observation": {one: self.state[one] for one in ("certificates", "files")},
        }

    def served_certificates(self, _given):
        return {"outdated": {}}

    def host_reset(self, given):
        if given.get("pods_only"):
            return self._end_pods(given)
        changed = bool(self.state["files"])
        if changed and not given.get(CHECK):
            self.empty()
        return {
            "changed": changed,
            "plan": [],
            "backed_up": [],
            "foreign": {},
            "volumes": self.state.get("volumes", []),
        }

    def _end_pods(self, given):
        if given.get(CHECK):
            return {"changed": True}
        self.state.pop("outdated_pods", None)
        self.state["components"]["kubelet"]["unit"].update(active="inactive", process=False)
        return {"changed": True, "ended_at": time.time(), "observation": {"components": self.state["components"]}}

    def timer(self, given):
        name, units = given["name"], "/etc/systemd/system"
        if given.get("state") == "absent":
            return {"changed": name in self.state["components"] if given.get(CHECK) else self._remove(name)}
        texts = {f"{units}/{name}.service": given["service"], f"{units}/{name}.timer": given["timer"]}
        files = [
            *(_model.File(path, text, "0700") for path, text in given["files"].items()),
            *(_model.File(*one, "0600") for one in texts.items()),
        ]
        (link,) = _timer_plan.list_links(f"{name}.timer", given["timer"])
        differs = any((self.state["files"].get(file.path) or {}).get("digest") != file.digest for file in files)
        if not given.get(CHECK):
            for file in files:
                self._write(file)
            self.state["files"][link] = {
                **self.state["files"][files[-1].path],
                "digest": f"link:{files[-1].path}",
                "mode": "0777",
            }
            self.state["components"][name] = {
                "unit": dataclasses.asdict(_model.Unit(static=True)),
                "recorded": [*(file.path for file in files), link],
                **{key: {} for key in ("directories", "users")},
                **dict.fromkeys(("replaced", "reloaded"), ""),
                **{key: [] for key in ("named_keys", "altered", "drift")},
            }
        return {"changed": differs}

    def _write(self, file: _model.File) -> None:
        attributes = {name: getattr(file, name) for name in ("digest", "mode", "owner", "group")}
        former = self.state["files"].get(file.path) or {}
        self.state["files"][file.path] = {
            **attributes,
            "changed": former["changed"] if former.get("digest") == file.digest else time.time(),
        }
        self.state["contents"][file.path] = file.content

    def _remove(self, name: str, *, keep=()) -> bool:
        """Remove a component and its files. Returns whether it existed."""
        found = self.state["components"].pop(name, {})
        for path in set(found.get("recorded", ())).difference(keep):
            self.state["files"].pop(path, None)
            self.state["contents"].pop(path, None)
        return bool(found)

    def _install(self, component: _model.Component) -> None:
        """Write the files of a component, and start its unit."""
        files = self.state["files"]
        self._remove(component.name, keep=() if component.state == _model.ABSENT else component.paths())
        if component.state == _model.ABSENT:
            return
        for path in set(component.watch) & self.state["artifacts"].keys():
            files[path] = {
                "digest": self.state["artifacts"][path],
                "mode": "0644",
                "owner": "root",
                "group": "root",
                "changed": 0,
            }
        inputs = _model.compute_inputs_digest(component, files)
        for file in (*component.list_written_files(), _model.build_inputs_file(component, inputs)):
            self._write(file)
        # The units of the operating system among them run once.
        has_process = bool(component.unit) and "Type=oneshot" not in component.unit
        command = re.search(r"(?m)^ExecStart=(\S+)", component.unit)
        program = command[1] if command and has_process else ""
        unit = _model.Unit(
            "active",
            enabled=True,
            invocation="1",
            process=has_process,
            program=program,
            inputs=inputs,
            started=time.time(),
        )
        record = _observe.build_record(component)
        naming = [
            (_observe.KEY_NAME_PATTERNS[file.path], file.content)
            for file in component.files
            if file.path in _observe.KEY_NAME_PATTERNS
        ]
        self.state["components"][component.name] = {
            "unit": dataclasses.asdict(unit),
            "directories": {one.path: [one.mode, one.owner, one.group] for one in component.directories},
            "users": dict.fromkeys(record["users"], True),
            "recorded": record["files"],
            "replaced": "",
            "reloaded": record["reloaded"],
            "named_keys": list(dict.fromkeys(name for pattern, text in naming for name in re.findall(pattern, text))),
            "altered": [],
            "drift": [],
        }
        if component.name in ("etcd", "kube-apiserver"):
            # Only then does the host keep records and a history.
            claims.history(self.root).with_name("components").mkdir(parents=True, exist_ok=True)
