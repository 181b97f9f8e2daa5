"""Two clusters on one control node. Each test continues from the state that the previous one left."""

from __future__ import annotations

import shutil
from concurrent.futures import ThreadPoolExecutor

import pytest

from lab.versions import DEFAULT
from tests.cluster import control_node
from tests.cluster.two_clusters import (
    ADDRESSES,
    PRODUCTION,
    REPOSITORY,
    STAGING,
    WORK,
    add_kubectl,
    run,
    write_inventory,
)


@pytest.fixture(scope="module", autouse=True)
def _with_kubectl(find_program):
    add_kubectl(find_program("kubernetes", "kubectl"))


def test_two_clusters_with_default_settings_are_built_at_the_same_time():
    shutil.rmtree(WORK, ignore_errors=True)
    for reader in (PRODUCTION, STAGING):
        write_inventory(reader)
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda reader: run(reader, "site"), (PRODUCTION, STAGING)))


def test_each_context_of_the_merged_kubeconfigs_opens_its_own_cluster():
    contexts = REPOSITORY.follow("contexts").output.split()
    assert len(contexts) == 4
    merged = "KUBECONFIG=production/inventory/admin.kubeconfig:staging/inventory/admin.kubeconfig"
    for context in contexts:
        name = context.removeprefix("admin@").partition("-")[0]
        assert ADDRESSES[name] in REPOSITORY.type(f"{merged} kubectl --context={context} get nodes -o wide").output


def test_each_cluster_has_a_timer_that_saves_its_own_backup(tmp_path):
    control_node.create(tmp_path, inventory=WORK, programs=[])
    try:
        for name in ADDRESSES:
            control_node.run_command(
                f"echo 'pki_archive_passphrase: passphrase of {name}' >>{control_node.INVENTORY}/{name}/inventory/group_vars/all.yml"
            )
            control_node.run_command(
                f"cd {control_node.INVENTORY}/{name} && {control_node.VIRTUAL_ENVIRONMENT}/bin/ansible-playbook "
                "-i inventory/hosts.yml quorate.kubernetes.schedule_backup --become"
            )
        timers = control_node.run_command("cd /etc/systemd/system && ls quorate-backup*.timer").split()
        assert len(timers) == 2
        control_node.run_command(f"systemctl start {' '.join(timer.replace('.timer', '.service') for timer in timers)}")
        for name, address in ADDRESSES.items():
            [snapshot] = control_node.run_command(
                f"ls {control_node.INVENTORY}/{name}/inventory/snapshots/*.db"
            ).split()
            assert set(control_node.run_command(f"grep -aoh '/masterleases/[0-9.]*' {snapshot}").split()) == {
                f"/masterleases/{address}"
            }
    finally:
        control_node.remove(tmp_path)


def test_loop_shows_which_cluster_is_behind():
    PRODUCTION.set(addons_storage=True, addons_load_balancer_addresses=["192.168.77.240-192.168.77.243"])
    production, staging = REPOSITORY.follow("behind").output.splitlines()
    assert (DEFAULT["kubernetes"] in production, production.endswith("check.log")) == (True, True)
    assert staging.endswith("matches its inventory")
