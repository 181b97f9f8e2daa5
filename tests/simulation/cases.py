"""Sequences that have once broken an invariant. Those that begin alike share the runs of their beginning."""

from __future__ import annotations

import dataclasses

from tests.simulation.sequences import BEGIN_TRIAL


@dataclasses.dataclass(frozen=True)
class Case:
    """C(code) is the exit code of its last run. It shows that the sequence still comes as far as it should."""

    text: str
    code: int
    long: bool = False


ROTATED = "masters=1 remote pool; anna: backup; bert: copy anna; anna: rotate_keys rotate_token_seconds=0"
OLDER_PKI = f"{ROTATED}; carl: copy anna; carl: copy_pki bert"
LOCAL = "masters=1; anna: backup; bert: copy anna"
SLICE = "masters=3; anna: backup; bert: copy anna; bert: drop m2,m3"
GONE_BACK = (
    "masters=3; anna: backup; bert: copy anna; anna: rotate_ca rotate_only=etcd; m1,m2,m3: empty; "
    "bert: restore restore_snapshot=latest"
)

CASES = {
    "inventory_lacks_masters": Case(f"{SLICE}; bert: site", 2),
    "inventory_lacks_a_master_that_is_down": Case(f"{SLICE}; m2: stop; bert: set api_flag=2; bert: site", 2),
    "pki_from_the_middle_of_a_rotation": Case(
        f"{LOCAL}; anna: rotate_ca rotate_until=use; carl: copy anna; anna: rotate_ca; carl: site --limit=w1",
        2,
        long=True,
    ),
    "pki_from_the_middle_of_a_rotation_without_its_progress": Case(
        f"{LOCAL}; anna: rotate_ca rotate_until=add; carl: copy anna; anna: rotate_ca; carl: delete rotation.json; "
        "carl: rotate_ca",
        2,
        long=True,
    ),
    "newer_pki_after_a_restore": Case(f"{GONE_BACK}; anna: site", 2, long=True),
    "return_to_the_newer_pki": Case(f"{GONE_BACK}; anna: site; anna: restore restore_snapshot=latest", 0, long=True),
    "disaster_without_the_signing_key": Case(
        f"{LOCAL}; anna: delete service_account/signing.key; m1,w1: empty; anna: restore restore_snapshot=latest; "
        "anna: add w2; anna: site",
        0,
        long=True,
    ),
    "new_master_from_older_pki": Case(f"{OLDER_PKI}; carl: add m2; carl: site --limit=m2", 0, long=True),
    "backup_from_older_pki": Case(f"{LOCAL}; anna: rotate_keys; bert: backup", 2, long=True),
    "backup_from_incomplete_pki": Case(
        "masters=3; anna: delete encryption/keys.json; anna: delete etcd/ca.key; anna: backup", 2
    ),
    "backup_from_incomplete_pki_beside_an_archive": Case(
        "masters=3; anna: backup; anna: delete encryption/keys.json; anna: delete etcd/ca.key; anna: backup", 0
    ),
    "restore_with_older_keys_fails_early": Case(
        f"{OLDER_PKI}; m1: fill_disk; carl: restore restore_snapshot=first restore_older_keys=true; m1: free_disk; anna: site --check",
        0,
        long=True,
    ),
    "restore_with_older_keys_from_incomplete_pki": Case(
        "masters=1 remote pool; anna: backup; anna: delete etcd/ca.key; "
        "anna: restore restore_snapshot=latest restore_older_keys=true",
        0,
        long=True,
    ),
    "restore_with_a_replaced_token": Case(
        "masters=1 remote pool; anna: backup; bert: copy anna; anna: set token_version=2; anna: site; bert: restore restore_snapshot=latest",
        2,
        long=True,
    ),
    "remove_from_a_cluster_with_a_pool": Case(
        "masters=1 pool; anna: add m2; anna: remove remove_hosts=m2", 0, long=True
    ),
    "remove_a_master_that_a_spare_has_replaced": Case(
        "masters=3; anna: backup; anna: add s1; m3: stop; anna: heal; anna: remove remove_hosts=m3 remove_force=true",
        0,
        long=True,
    ),
    "update_of_the_collection": Case(
        "masters=1 remote pool; bert: copy anna; anna: update; anna: upgrade --limit=masters; bert: site; bert: upgrade",
        0,
        long=True,
    ),
    "room_before_the_drains": Case(
        "masters=1; anna: set marks=a; anna: site; anna: set marks=b; anna: add w2; anna: upgrade", 0, long=True
    ),
    "disaster_in_a_trial": Case(
        f"masters=1 remote pool; anna: {BEGIN_TRIAL}; anna: backup; m1: empty; carl: clone anna; "
        "carl: restore restore_snapshot=latest; carl: upgrade upgrade_trial=rollback",
        0,
        long=True,
    ),
    "trial_is_completed_in_windows": Case(
        f"masters=3 pool events; anna: add w2; anna: add w3; anna: site; anna: {BEGIN_TRIAL} window=m1; anna: set minor=1.37; "
        "anna: upgrade upgrade_trial=complete window=m1; anna: backup; w2: stop; anna: remove remove_hosts=w2; "
        "bert: copy anna; bert: upgrade upgrade_trial=complete window=w1; bert: upgrade upgrade_trial=complete window=w3",
        0,
        long=True,
    ),
    "reboot_in_windows_with_a_kill": Case(
        "masters=3; anna: reboot reboot_all=true window=m2; anna: reboot reboot_all=true window=w1 killed=w1:2; "
        "anna: reboot reboot_all=true window=w1",
        0,
        long=True,
    ),
    "waves_with_a_kill_and_a_window": Case(
        f"masters=1; {'; '.join(f'anna: add w{number}' for number in range(2, 11))}; anna: site; "
        "anna: reboot reboot_all=true killed=w2:2; anna: reboot window=w5; anna: reboot",
        0,
        long=True,
    ),
    "add_on_of_a_colleague": Case(
        f"{LOCAL}; anna: set addon=a,b; anna: site killed=m1:3; bert: site; bert: set addon=b,c; bert: restore restore_snapshot=last; anna: site; "
        "anna: set addon=none; anna: site addons_remove=shop",
        0,
        long=True,
    ),
    "killed_rebuild_of_a_runtime": Case(
        "masters=1; anna: set reserve=no; anna: site --limit=w1 container_runtime_rebuild=w1 killed=w1:1; "
        "anna: site --limit=w1 container_runtime_rebuild=w1",
        0,
        long=True,
    ),
    "checkout_from_before_the_isolation": Case(
        f"{LOCAL}; anna: set isolation=enforce; anna: site killed=w1:1; anna: site; anna: reboot; "
        "anna: restore restore_snapshot=last; bert: add w2; bert: site --limit=w2",
        2,
        long=True,
    ),
    "killed_recovery_from_the_survivor": Case(
        "masters=3; anna: backup; m1,m2: empty; anna: restore restore_from=members killed=m3:4; "
        "anna: restore restore_from=members",
        0,
        long=True,
    ),
    "maintenance_from_several_checkouts": Case(
        "masters=3 remote pool events; bert: copy anna; anna: maintenance maintenance_take_out=m1; "
        "bert: set etcd_flag=2; bert: site; m1: stop; bert: add s1; bert: heal; anna: site; m1: start; m1: empty; "
        "carl: clone anna; carl: maintenance maintenance_bring_back=m1 killed=m1:3; "
        "carl: maintenance maintenance_bring_back=m1; anna: site",
        0,
        long=True,
    ),
    "site_after_the_loss_of_all_hosts": Case(
        "masters=1 remote pool; anna: backup; m1,w1: empty; carl: clone anna; carl: site", 2, long=True
    ),
    "disaster_after_a_rotation": Case(
        f"{ROTATED}; m1: empty; carl: clone anna; carl: restore restore_snapshot=latest", 0
    ),
    "killed_restore_of_a_snapshot_from_before_a_rotation": Case(
        f"{ROTATED}; anna: restore restore_snapshot=first killed=m1:4; carl: copy anna; carl: restore restore_snapshot=first",
        0,
        long=True,
    ),
}
