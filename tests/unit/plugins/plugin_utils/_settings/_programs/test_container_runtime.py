"""Registries, proxies and runtime classes in the format of each container runtime, parsed again."""

from __future__ import annotations

import base64
import json
from typing import Any

import pytest
import tomllib

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _container_runtime

CERTIFICATE = "-----BEGIN CERTIFICATE-----\nMII\n-----END CERTIFICATE-----\n"
REGISTRIES: dict[str, Any] = {
    "docker.io": {
        "mirrors": ["https://hub.example.com:5000/proxy", "http://192.0.2.9"],
        "username": "me",
        "password": "pass word",
    },
    "hub.example.com:5000": {"ca": CERTIFICATE, "username": "you", "password": 'quo"te'},
}


def common(runtime: str, **settings: Any) -> tuple[dict[str, Any], dict[str, Any]]:
    """Settings and files of a runtime, with the content of each file. No file may be read by others."""
    result = _container_runtime.translate_settings(
        runtime, **{"registries": {}, "proxy": {}, "classes": {}, **settings}
    )
    assert {file["mode"] for file in result["files"]} <= {"0600"}
    assert [file["path"] for file in result["files"] if "pass word" in str(file.get("content"))] == []
    return result["config"], {file["path"]: file.get("content") or file["secret"] for file in result["files"]}


def test_containerd_gets_only_imports_by_default() -> None:
    """Otherwise all clusters would restart it."""
    assert common("containerd") == ({"imports": ["/etc/containerd/conf.d/*.toml", "/etc/containerd/binaries.toml"]}, {})


def test_registries_of_containerd() -> None:
    config, files = common("containerd", registries=REGISTRIES)
    folder, ca = "/etc/containerd/certs.d", "/etc/containerd/certs.d/hub.example.com:5000/ca.crt"
    assert config == {"imports": [f"/etc/containerd/{name}.toml" for name in ("logins", "conf.d/*", "binaries")]}
    assert files.pop(ca) == CERTIFICATE
    assert {path: tomllib.loads(text) for path, text in files.items()} == {
        f"{folder}/docker.io/hosts.toml": {
            "host": {
                "https://hub.example.com:5000/v2/proxy": {
                    "capabilities": ["pull", "resolve"],
                    "override_path": True,
                    "ca": ca,
                },
                "http://192.0.2.9": {"capabilities": ["pull", "resolve"]},
            }
        },
        f"{folder}/hub.example.com:5000/hosts.toml": {"ca": ca},
        "/etc/containerd/logins.toml": {
            "version": 3,
            "plugins": {
                "io.containerd.cri.v1.images": {
                    "registry": {
                        "configs": {
                            "registry-1.docker.io": {"auth": {"username": "me", "password": "pass word"}},
                            "hub.example.com:5000": {"auth": {"username": "you", "password": 'quo"te'}},
                        }
                    }
                }
            },
        },
    }


def test_registries_of_crio() -> None:
    config, files = common("crio", registries=REGISTRIES)
    assert config["crio"]["image"] == {"global_auth_file": "/etc/crio/logins.json"}
    assert files["/etc/containers/certs.d/hub.example.com:5000/ca.crt"] == CERTIFICATE
    assert tomllib.loads(files["/etc/containers/registries.conf.d/50-quorate.conf"]) == {
        "unqualified-search-registries": ["docker.io"],
        "registry": [
            {
                "location": "docker.io",
                "mirror": [{"location": "hub.example.com:5000/proxy"}, {"location": "192.0.2.9", "insecure": True}],
            }
        ],
    }
    logins = json.loads(files["/etc/crio/logins.json"])["auths"]
    assert {name: base64.b64decode(login["auth"]).decode() for name, login in logins.items()} == {
        "docker.io": "me:pass word",
        "hub.example.com:5000": 'you:quo"te',
    }


def test_registries_of_docker() -> None:
    registries = {"docker.io": {"mirrors": ["https://hub.example.com"]}, "hub.example.com": {"ca": CERTIFICATE}}
    config, files = common("docker", registries=registries)
    assert config["registry-mirrors"] == ["https://hub.example.com"]
    assert files == {"/etc/docker/certs.d/hub.example.com/ca.crt": CERTIFICATE}


@pytest.mark.parametrize("runtime", ["containerd", "crio", "docker"])
def test_proxy_is_a_secret_dropin_of_the_unit(runtime: str) -> None:
    proxy = {"https": "http://me:a%40b@proxy:3128", "no_proxy": [".example.com", "192.0.2.0/24"]}
    result = _container_runtime.translate_settings(runtime, registries={}, proxy=proxy, classes={})
    assert [
        file["secret"].splitlines()
        for file in result["files"]
        if file["path"] == f"/etc/systemd/system/{runtime}.service.d/40-proxy.conf"
    ] == [
        [
            "[Service]",
            'Environment="HTTPS_PROXY=http://me:a%%40b@proxy:3128"',
            'Environment="NO_PROXY=.example.com,192.0.2.0/24"',
        ]
    ]


CLASSES = {
    "nvidia": {"path": "/usr/bin/nvidia-container-runtime"},
    "gvisor": {"runtime_type": "io.containerd.runsc.v1"},
}


@pytest.mark.parametrize(
    ("runtime", "keys", "nvidia"),
    [
        pytest.param(
            "containerd",
            ["plugins", "io.containerd.cri.v1.runtime", "containerd", "runtimes"],
            {
                "runtime_type": "io.containerd.runc.v2",
                "options": {"BinaryName": "/usr/bin/nvidia-container-runtime", "SystemdCgroup": True},
            },
            id="containerd",
        ),
        pytest.param(
            "crio", ["crio", "runtime", "runtimes"], {"runtime_path": "/usr/bin/nvidia-container-runtime"}, id="crio"
        ),
    ],
)
def test_runtime_classes(runtime: str, keys: list[str], nvidia: dict[str, Any]) -> None:
    handlers, _files = common(runtime, classes=CLASSES)
    for key in keys:
        handlers = handlers[key]
    assert handlers == {"nvidia": nvidia, "gvisor": CLASSES["gvisor"]}


MIRROR = {"mirrors": ["https://hub.example.com"]}


@pytest.mark.parametrize(
    ("runtime", "settings", "found"),
    [
        pytest.param(
            "containerd",
            {"registries": REGISTRIES, "classes": CLASSES, "proxy": {"http": "http://p:1"}},
            "",
            id="valid",
        ),
        pytest.param("crio", {"registries": REGISTRIES}, "", id="valid for CRI-O"),
        pytest.param("docker", {"registries": {"docker.io": MIRROR}}, "", id="valid for Docker"),
        pytest.param("containerd", {"imports_archives": True}, "", id="containerd imports archives"),
        pytest.param("docker", {"imports_archives": True}, "", id="Docker imports archives"),
        pytest.param(
            "crio", {"imports_archives": True}, "CRI-O cannot import image archives", id="CRI-O cannot import archives"
        ),
        pytest.param("docker", {"registries": REGISTRIES}, "imagePullSecrets", id="login with Docker"),
        pytest.param(
            "docker",
            {"classes": CLASSES},
            "cri-dockerd refuses pods with a runtime class",
            id="runtime class with Docker",
        ),
        pytest.param(
            "docker", {"registries": {"quay.io": MIRROR}}, "only for docker.io", id="other mirror with Docker"
        ),
        pytest.param(
            "docker", {"registries": {"docker.io": {"mirrors": ["https://a/b"]}}}, "with a path", id="path with Docker"
        ),
        pytest.param("containerd", {"registries": {"https://quay.io": MIRROR}}, "is not HOST", id="URL as name"),
        pytest.param("containerd", {"registries": {"../../x": MIRROR}}, "is not HOST", id="path as name"),
        pytest.param("containerd", {"registries": {"quay.io": {}}}, "", id="no settings"),
        pytest.param(
            "containerd",
            {"registries": {"quay.io": {"username": "me"}}},
            "both username and password",
            id="half a login",
        ),
        pytest.param(
            "containerd",
            {"registries": {"quay.io": {"mirrors": ["hub"]}}},
            "a list of URLs",
            id="mirror without scheme",
        ),
        pytest.param(
            "containerd", {"registries": {"quay.io": {"ca": "/etc/ca.crt"}}}, "text of a PEM", id="path of a CA"
        ),
        pytest.param("containerd", {"proxy": {"https": "hush:3128"}}, '"https"', id="proxy without scheme"),
        pytest.param("containerd", {"classes": {"gVisor": {"path": "/x"}}}, '"gVisor"', id="upper-case class"),
        pytest.param("containerd", {"classes": {"gvisor": {}}}, '"gvisor"', id="class without settings"),
    ],
)
def test_problems(runtime: str, settings: dict[str, Any], found: str) -> None:
    given = {"registries": {}, "proxy": {}, "classes": {}, "imports_archives": False, **settings}
    problems = list(_container_runtime.find_problems(runtime, **given))
    assert len(problems) == bool(found) or runtime == "docker"
    assert found in str(problems)
    assert "hush" not in str(problems)
    assert "pass word" not in str(problems)


@pytest.mark.parametrize(
    ("runtime", "written", "meant"),
    [
        ("containerd", "https://harbor.example.com/v2/hub", "https://harbor.example.com/hub"),
        ("containerd", "https://hub.example.com/v2/", "https://hub.example.com/"),
        ("crio", "https://harbor.example.com/v2/hub", "https://harbor.example.com/hub"),
        ("docker", "https://hub.example.com/v2", "https://hub.example.com"),
    ],
)
def test_mirror_may_be_written_with_v2(runtime: str, written: str, meant: str) -> None:
    with_v2, without = ({"docker.io": {"mirrors": [url]}} for url in (written, meant))
    assert common(runtime, registries=with_v2) == common(runtime, registries=without)
    assert not list(
        _container_runtime.find_problems(runtime, registries=with_v2, proxy={}, classes={}, imports_archives=False)
    )
