"""The cluster is healthy in its trial. A backup, a restore and the repair of a member leave it there."""

import uuid

from tests.cluster.etcd import all_voters, break_member, member_roles
from tests.cluster.objects import CONFIG_MAPS, create_config_map
from tests.cluster.playbook import assert_ok, smoke_test_results
from tests.cluster.trial import IN_TRIAL, MASTERS

KEPT, LOST = uuid.uuid4().hex, uuid.uuid4().hex


def test_checks_pass_and_status_names_both_ways_out(reader, api):
    """The commands end with a backup."""
    create_config_map(api, KEPT)
    run = reader.with_variables(status_wait=120).follow("before-upgrade")
    assert "upgrade_trial=rollback" in run.flat_output
    assert "upgrade_trial=complete" in run.flat_output
    assert set(smoke_test_results(run)) == {"passed"}


def test_backup_is_restored(cluster, reader, api):
    container = cluster.notebook.identify_container()
    create_config_map(api, LOST)
    reader.follow("restore-confirm")
    assert [api.request(f"{CONFIG_MAPS}/{name}").status for name in (KEPT, LOST)] == [200, 404]
    assert cluster.read_versions() == IN_TRIAL
    assert cluster.notebook.identify_container() == container


def test_damaged_member_is_healed(cluster, hosts, etcdctl):
    break_member(hosts["m3"], "truncate --size=0 /var/lib/etcd/member/wal/*.wal")
    assert_ok(cluster.play("heal"))
    assert member_roles(etcdctl, "m3") == all_voters(MASTERS)
    assert cluster.read_versions() == IN_TRIAL
