"""The bans of nodes that leave in the ordinary way, with played hosts. A real API server judges them in tests/integration."""

from __future__ import annotations

import pytest
from cryptography import x509

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _expulsion
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization

pytestmark = pytest.mark.long

WORKER = "w0001"
MASTERS = ["m1", "m2", "m3"]
REMOVE = ("remove", f"--extra-vars=remove_hosts={WORKER}")
RESET = ("reset", f"--limit={WORKER}", "--extra-vars=reset_confirmed=true")


@pytest.fixture(scope="module")
def built(build_cluster):
    return build_cluster(masters=3, workers=2)


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def read_subjects(cluster, name):
    """The user and the groups of each client certificate of a node."""
    subjects = {}
    for entry in cluster.host(name).state["certificates"].values():
        certificate = x509.load_pem_x509_certificate(entry["pem"].encode())
        usages = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
        [user] = certificate.subject.get_attributes_for_oid(x509.NameOID.COMMON_NAME)
        groups = certificate.subject.get_attributes_for_oid(x509.NameOID.ORGANIZATION_NAME)
        if x509.ExtendedKeyUsageOID.CLIENT_AUTH in usages and user.value.endswith(f":{name}"):
            subjects[user.value] = [group.value for group in groups]
    assert len(subjects) >= 3
    return subjects


def list_refusing(cluster, subjects):
    """The masters that refuse these certificates. None may refuse only some."""
    refusing = []
    for name in MASTERS:
        text = cluster.host(name).state["contents"].get(_authorization.PATH, "")
        revocations = _authorization.list_revocations(_authorization.parse_bans(text))
        [is_refused] = {
            _authorization.is_revoked(revocations, user, groups=groups) for user, groups in subjects.items()
        }
        if is_refused:
            refusing.append(name)
    return refusing


def list_awaited(run):
    [servers] = [given["servers"] for _host, module, given in run.calls if module == "expelled_nodes"]
    return sorted(servers)


def read_summary(run):
    return " ".join(run.output.partition("Summarize the run")[2].split())


def test_name_is_used_again_and_banned_again_also_without_its_node(cluster):
    first = read_subjects(cluster, WORKER)
    assert list_awaited(cluster.playbook(*REMOVE).ok()) == MASTERS
    assert list_refusing(cluster, first) == MASTERS

    cluster.playbook("site", f"--limit={WORKER}").ok()
    second = read_subjects(cluster, WORKER)
    assert (list_refusing(cluster, first), list_refusing(cluster, second)) == (MASTERS, [])

    # As a cloud controller manager does for a machine that is gone.
    cluster.change(WORKER, node=None, dead=True)
    cluster.playbook(*REMOVE).ok()
    assert list_refusing(cluster, second) == MASTERS


@pytest.mark.parametrize("command", [REMOVE, RESET], ids=["remove", "reset"])
def test_master_that_is_down_gets_the_ban_later(cluster, command):
    subjects = read_subjects(cluster, WORKER)
    cluster.change("m1", dead=True)
    run = cluster.playbook(*command)
    # The exit code of remove says that it has not reached a host of its plays.
    assert (run.code, cluster.host(WORKER).state["node"]) == (4 if command == REMOVE else 0, None), run.output[-4000:]
    assert list_refusing(cluster, subjects) == list_awaited(run) == ["m2", "m3"]
    assert f"has not reached m1, so the API server there lacks the ban of {WORKER}" in read_summary(run)

    cluster.change("m1", dead=False)
    cluster.playbook("site", "--limit=m1").ok()
    assert list_refusing(cluster, subjects) == MASTERS


@pytest.mark.parametrize("command", [REMOVE, RESET], ids=["remove", "reset"])
def test_preview_bans_nothing_and_a_repeated_run_adds_nothing(cluster, command):
    subjects = read_subjects(cluster, WORKER)
    record = cluster.inventory / _expulsion.FILE
    assert f"ban the certificates of {WORKER}" in cluster.playbook(*command, "--check", "--diff").ok().output
    assert (record.exists(), list_refusing(cluster, subjects)) == (False, [])

    cluster.playbook(*command).ok()
    recorded = record.read_text()
    cluster.playbook(*command).ok()
    assert (record.read_text(), list_refusing(cluster, subjects)) == (recorded, MASTERS)


def test_remove_goes_on_with_an_authorization_file_of_the_user(cluster):
    cluster.groups["masters"]["m2"]["masters_api_server_flags"] = {"authorization-config": "/etc/own.yaml"}
    run = cluster.playbook(*REMOVE).ok()
    assert list_awaited(run) == ["m1", "m3"]
    assert "The API server of m2 has your own authorization-config" in read_summary(run)


def test_removed_master_loses_its_node_and_keeps_the_keys_that_the_summary_names(cluster):
    subjects = read_subjects(cluster, "m3")
    run = cluster.playbook("remove", "--extra-vars=remove_hosts=m3").ok()
    assert list_refusing(cluster, subjects) == ["m1", "m2"]
    assert "These keys of m3 stay valid" in read_summary(run)


def test_forced_reset_without_a_master_leaves_the_ban_to_the_next_run(cluster):
    subjects = read_subjects(cluster, WORKER)
    for name in MASTERS:
        cluster.change(name, dead=True)
    run = cluster.playbook(*RESET, "--extra-vars=reset_force=true").ok()
    assert f"No API server has confirmed the ban of {WORKER}" in read_summary(run)

    for name in MASTERS:
        cluster.change(name, dead=False)
    cluster.playbook("site", "--limit=masters").ok()
    assert list_refusing(cluster, subjects) == MASTERS
