"""A backup, a restore and the repair of a member leave the cluster in its trial."""

import uuid

from tests.cluster.etcd import all_voters, break_member, member_roles
from tests.cluster.objects import CONFIG_MAPS, create_config_map
from tests.cluster.playbook import assert_ok
from tests.cluster.trial import IN_TRIAL, MASTERS


def test_backup_is_restored(cluster, reader, api):
    kept, lost = uuid.uuid4().hex, uuid.uuid4().hex
    container = cluster.notebook.identify_container()
    create_config_map(api, kept)
    assert_ok(cluster.play("backup"))
    create_config_map(api, lost)
    reader.follow("restore-confirm")
    assert [api.request(f"{CONFIG_MAPS}/{name}").status for name in (kept, lost)] == [200, 404]
    assert cluster.read_versions() == IN_TRIAL
    assert cluster.notebook.identify_container() == container


def test_damaged_member_is_healed(cluster, hosts, etcdctl):
    break_member(hosts["m3"], "truncate --size=0 /var/lib/etcd/member/wal/*.wal")
    assert_ok(cluster.play("heal"))
    assert member_roles(etcdctl, "m3") == all_voters(MASTERS)
    assert cluster.read_versions() == IN_TRIAL
