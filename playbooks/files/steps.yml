---
# The steps of the stages, in their order. A step without hosts is neither loaded nor announced.
# After a change, run `make docs`: each role shows its steps at the top of its tasks/main.yml.
#
# run        ROLE/TASKS
# hosts      a field of the plan, see plugins/plugin_utils/_plan/_run/_model.py. These hosts take the step together
# each       likewise, but one host at a time: see _queue_turns in plugins/plugin_utils/_plan/_run/_steps.py
# once       likewise, but only the first one that has answered, because the step works on the whole cluster
# needs      a field of the plan that has to be true or filled. unless is the opposite
# always     the step also runs if the run has postponed hosts, as at the end of its window
# instance   events, for the etcd for Events
# hook       the hook that the step runs, with hook_step as its variable. It is a step of its own, so that it costs no task if it is not set
# has_hooks  the tasks run the hooks before_host and after_host themselves, because all of them belong to the turn of one host
# preview    the tasks in place of run, in check mode, unless the step has hooks to run. Nothing is interrupted, so all hosts take them together
# compares   the step finds out itself what differs. So the stages preview and verify run it too, in check mode, or the tasks that this names
# part       the part of the definition that it compares. A host takes the step only if the step compare_host finds that this part differs
# checks     the step also checks what the definition does not show. So the stage verify runs it, even if its part does not differ
# registers  the variable with its result, from which the plan of each host is made
# plans      the fields of that plan which come from it

cluster_state:
  # First the members that answer through the quorum.
  - {name: Read the etcd members, run: etcd/leader, hosts: survey.etcd, needs: survey.other_version}
  - {name: Read the cluster from the API, run: upgrade/cluster, once: survey.other_version}
  - {name: Read the versions in pools, run: pools/read_versions, once: survey.pool_master, unless: cluster.playbook.drains}
  - {name: Read what can break the upgrade, run: upgrade/risks, once: survey.to_upgrade}
  - {name: Read the audit log, run: masters/read_audit_log, hosts: survey.masters_to_upgrade}
  - {name: Inspect the add-ons, run: addons/inspect, once: survey.masters_to_upgrade}

before_changes:
  - {name: Stop unless the plan is the approved one, run: upgrade/approve_plan, hosts: preview.cluster.hosts, needs: preview.is_approved}
  - {name: Run the hooks, run: cluster/hooks, hosts: cluster.hosts, needs: run.has_hooks}

fetch:
  - {name: Check that deleted pools have no nodes, run: pools/check_deleted, once: survey.any_pool_master, needs: survey.former_pools}
  - {name: Send new CAs and keys to the backup storage before a host uses them, run: pki/send_keys, once: cluster.with_remote}
  # Before anything is installed, so that a missing or wrong file for one host stops the run for all.
  - {name: Check the packages of the bundle, run: node/check_bundle, hosts: survey.prepare_system}
  - {name: Fetch and check the add-ons, run: addons/fetch, once: cluster.masters, needs: survey.has_addons}
  - name: Fetch and verify the binaries
    run: artifacts/fetch
    hosts: survey.binaries_to_compare
    compares: true
    part: binaries
    registers: __artifacts_result
    plans: [programs]

prepare:
  # First, because the host may download binaries and packages through the proxy that has such a CA.
  - {name: Change the trusted CAs, run: node/trust, hosts: survey.change_trust, compares: true}
  - {name: Install the binaries, run: artifacts/install, hosts: programs.hosts}
  - {name: Prepare the operating system, run: node/system, hosts: survey.prepare_system, compares: true}
  - name: Install the certificates
    run: pki/certificates
    hosts: survey.certificates_to_compare
    compares: true
    part: certificates
    registers: __pki_installed
    plans: [certificates]

compare:
  - name: Compare the etcd member
    run: etcd/plan
    hosts: survey.members_to_compare
    unless: cluster.playbook.keeps_etcd
    compares: true
    part: etcd
    checks: true
    registers: etcd_plan
    plans: [etcd, snapshot_timer]
  - name: Compare the member of the etcd for Events
    run: etcd/plan_events
    instance: events
    hosts: survey.with_events
    unless: cluster.playbook.keeps_etcd
    compares: true
    part: events
    checks: true
    registers: etcd_events_plan
    plans: [events]
  - name: Compare the optional components
    run: etcd/plan_options
    hosts: survey.with_options
    unless: cluster.playbook.keeps_etcd
    compares: true
    part: options
    registers: etcd_options_plan
    plans: [options]
  - name: Compare the control plane
    run: masters/plan
    hosts: survey.masters_to_compare
    compares: true
    part: control_plane
    registers: masters_plan
    plans: [control_plane]
  - name: Compare the node
    run: workers/plan
    hosts: survey.nodes_to_compare
    compares: true
    part: node
    registers: workers_plan
    plans: [node]

order:
  # The leaders are restarted last. If versions change, the stage cluster_state has found them.
  - {name: Find the etcd leader, run: etcd/try_leader, hosts: changes.interrupt_etcd, unless: survey.other_version}
  - {name: Find the leaders of the controllers, run: masters/try_leaders, hosts: changes.interrupt_controllers, unless: survey.other_version}
  - {name: Read what limits the waves, run: workers/read_limits, once: changes.need_order, needs: changes.drain_in_waves}
  - {name: Decide the order, run: cluster/order, once: changes.need_order}
  - {name: Write the order into a file, run: upgrade/write_order, once: cluster.masters, needs: run.has_order_file}
  - {name: Read which applications are ready, run: workers/read_applications, once: changes.stop_pods}

etcd:
  - {name: Bootstrap etcd, run: etcd/bootstrap, hosts: changes.bootstrap_etcd}
  - {name: Start etcd, run: etcd/start, hosts: changes.start_etcd}
  - {name: Join etcd, run: etcd/join, each: order.join_etcd.hosts}
  - {name: Prepare etcd for an older version, run: etcd/downgrade, once: order.restart_etcd.hosts}
  - {name: Restart etcd, run: etcd/roll, has_hooks: true, each: order.restart_etcd.hosts}
  # Before the API servers, which do not start without it.
  - {name: Bootstrap the etcd for Events, run: etcd/bootstrap, instance: events, hosts: changes.bootstrap_events}
  - {name: Start the etcd for Events, run: etcd/start, instance: events, hosts: changes.start_events}
  - {name: Join the etcd for Events, run: etcd/join, instance: events, each: order.join_events.hosts}
  - {name: Prepare the etcd for Events for an older version, run: etcd/downgrade, instance: events, once: order.restart_events.hosts}
  - {name: Restart the etcd for Events, run: etcd/roll, has_hooks: true, instance: events, each: order.restart_events.hosts}
  - {name: Keep nodes out of the etcd for Events, run: etcd/protect_events, once: changes.protect_events, compares: true}
  - {name: Store the pod network in etcd, run: cluster/store_network, once: changes.store_network, compares: true}
  - {name: Change the snapshot timer, run: etcd/snapshot_timer, hosts: changes.change_snapshot_timer}
  # On nodes, the stage nodes does it.
  - {name: Change the optional components, run: etcd/options, hosts: changes.change_options}
  # First, because API servers without pools would refuse their nodes.
  - {name: Delete the pools that the inventory no longer has, run: pools/delete, once: survey.any_pool_master, needs: survey.former_pools, compares: true}
  - {name: Start the control plane, run: masters/start, hosts: changes.start_control_plane}

rejoin:
  - {name: Join etcd again, run: etcd/rejoin, each: rejoin.etcd}
  - {name: Join the etcd for Events again, run: etcd/rejoin, instance: events, each: rejoin.events}

control_plane:
  - name: Restart the API server
    run: masters/roll_api_server
    has_hooks: true
    preview: masters/preview_api_server
    each: order.restart_api_servers.hosts
  - {name: Remove the etcd for Events, run: etcd/remove_events, hosts: changes.remove_events}
  - {name: Restart the controllers that do not lead, run: masters/roll_controllers, preview: masters/restart_controllers, each: order.restart_controllers.hosts}
  # Their leadership moves once, to a controller that was restarted before.
  - name: Restart the leading controllers
    run: masters/roll_leading_controllers
    preview: masters/restart_leading_controllers
    each: order.restart_leading_controllers.hosts
  - {name: Apply the access rules, run: addons/access, once: cluster.masters, compares: true}
  # Not earlier, because it needs the API, and must not prevent its repair.
  - {name: Look for a canary before nodes restart, run: upgrade/check_restarts, once: order.restart_nodes.hosts, needs: survey.maybe_canaries}

start_nodes:
  - {name: Check the versions of the other API servers, run: workers/preflight, hosts: changes.change_nodes, needs: survey.absent_masters}
  # If the run has a member, the stage etcd has created them.
  - name: Create the users of the pod network in etcd
    run: cluster/store_network_elsewhere
    once: changes.change_nodes
    needs: cluster.has_network_in_etcd
    unless: changes.store_network
    compares: true
  - {name: Start the node, run: workers/start_or_leave_out, hosts: changes.start_nodes}
  # Before other nodes are drained, because the evicted pods need a node.
  - {name: Uncordon the node that an interrupted run left cordoned, run: workers/uncordon_or_record, hosts: changes.uncordon_nodes}
  - {name: Pull images before the first drain, run: workers/pull_images, hosts: order.drain_nodes, unless: run.is_check}

# Before the first drain. If only pools are drained, their update takes the first step.
make_room:
  - {name: Make room for pods, run: addons/make_room, once: survey.nodes, needs: run.drains_hosts}
  - {name: Make room for pods in the pools, run: pools/make_room, once: survey.pool_master, needs: run.drains_hosts}

# The play has one batch of nodes at a time. See playbooks/tasks/batch.yml.
restart_node:
  - name: Run the hook before_host
    run: cluster/host_hook
    hook: before_host
    hook_step: restart_nodes
    hosts: order.restart_nodes.hosts
    needs: run.has_before_host_hook
  - {name: Drain the node, run: workers/drain_node, hosts: order.drain_nodes, unless: run.has_drain_hook}
  - {name: Drain the node between its hooks, run: workers/drain, hosts: order.drain_nodes, needs: run.has_drain_hook}
  - {name: Mark the canary, run: smoke_test/mark_canary, hosts: changes.canaries}
  - {name: End the pods that need another container runtime or network, run: workers/end_pods, hosts: order.end_pods}
  - {name: Restart the node, run: workers/start, hosts: order.restart_nodes.hosts}
  - {name: Uncordon the node, run: workers/uncordon, hosts: order.restart_nodes.hosts}
  # The step before has waited for it, but has left it cordoned.
  - {name: Test the canary, run: smoke_test/test_canary, hosts: changes.canaries}
  - name: Run the hook after_host
    run: cluster/after_node
    hook: after_host
    hook_step: restart_nodes
    hosts: order.restart_nodes.hosts
    needs: run.has_after_host_hook
  # Last, because a pod may need its node back, and a hook may bring an application up.
  - {name: Wait for the applications that have moved, run: workers/await_moved, hosts: order.drain_nodes, needs: run.has_ready_applications}

# Likewise.
reboot_host:
  - name: Run the hook before_host
    run: reboot/hook
    hook: before_host
    hook_step: reboot_hosts
    hosts: order.reboot_hosts.hosts
    needs: run.has_before_host_hook
  - {name: Check that etcd and the API can do without the host, run: reboot/check, hosts: order.reboot_hosts.hosts}
  - {name: Drain the node, run: workers/drain_node, hosts: order.drain_nodes, unless: run.has_drain_hook}
  - {name: Drain the node between its hooks, run: workers/drain, hosts: order.drain_nodes, needs: run.has_drain_hook}
  - {name: Upgrade the packages, run: reboot/upgrade_packages, hosts: order.reboot_hosts.hosts}
  # Again, because the steps before can take minutes.
  - {name: Check that etcd and the API can still do without the host, run: reboot/check, hosts: order.reboot_hosts.hosts}
  - {name: Reboot the host, run: reboot/reboot, hosts: order.reboot_hosts.hosts}
  - {name: Uncordon the node, run: workers/uncordon, hosts: cluster.nodes}
  - name: Run the hook after_host
    run: reboot/hook
    hook: after_host
    hook_step: reboot_hosts
    hosts: order.reboot_hosts.hosts
    needs: run.has_after_host_hook
  - {name: Record that the host is finished, run: reboot/finish, hosts: order.reboot_hosts.hosts, unless: cluster.has_window}
  - {name: Keep the next window from rebooting it again, run: reboot/finish_in_window, hosts: order.reboot_hosts.hosts, needs: cluster.has_window}
  - {name: Wait for the applications that have moved, run: workers/await_moved, hosts: order.drain_nodes, needs: run.has_ready_applications}

resume_reboot:
  - {name: Wait for the host of an interrupted run, run: reboot/resume, hosts: changes.resume_reboot}
  - name: Run the hook after_host
    run: reboot/hook
    hook: after_host
    hook_step: reboot_hosts
    hosts: changes.resume_reboot
    needs: run.has_after_host_hook
  - {name: Record that the host is finished, run: reboot/finish, hosts: changes.resume_reboot, unless: cluster.has_window}
  - {name: Keep the next window from rebooting it again, run: reboot/finish_in_window, hosts: changes.resume_reboot, needs: cluster.has_window}

# The steps of reboot_host that come before the reboot. The host is recorded last, so a run that fails leaves it in service.
take_out:
  - {name: Read which applications are ready, run: workers/read_applications, once: changes.stop_pods}
  - name: Run the hook before_host
    run: cluster/host_hook
    hook: before_host
    hook_step: maintenance
    hosts: maintenance.take_out
    needs: run.has_before_host_hook
  - {name: Check that etcd and the API can do without the host, run: reboot/check, hosts: maintenance.take_out}
  - {name: Drain the node, run: workers/drain_node, hosts: order.drain_nodes, unless: run.has_drain_hook}
  - {name: Drain the node between its hooks, run: workers/drain, hosts: order.drain_nodes, needs: run.has_drain_hook}
  - {name: Check that etcd and the API can still do without the host, run: reboot/check, hosts: maintenance.take_out}
  - {name: Record that the host is out, run: maintenance/record_out, hosts: maintenance.record_out}

# Those that come after it.
bring_back:
  - {name: Wait for the components, run: reboot/resume, hosts: maintenance.bring_back, unless: run.is_check}
  - {name: Wait until etcd has its member back, run: reboot/confirm, hosts: maintenance.bring_back}
  - {name: Label the node, run: addons/nodes, once: survey.nodes, needs: maintenance.applies_inventory}
  - {name: Read which applications wait for the node, run: workers/read_waiting, hosts: maintenance.uncordon, unless: run.is_check}
  - {name: Uncordon the node, run: workers/uncordon, hosts: maintenance.uncordon}
  - name: Run the hook after_host
    run: cluster/host_hook
    hook: after_host
    hook_step: maintenance
    hosts: maintenance.bring_back
    needs: run.has_after_host_hook
  - {name: Record that the host is back, run: maintenance/record_back, hosts: maintenance.bring_back}

pools:
  - {name: Report the nodes that failed, run: upgrade/report_failure, once: run.failed_nodes, always: true}
  # Its preview has tasks of its own, because the batches depend on machines that come and go. A plan must not.
  - {name: Update the pools, run: pools/update, once: survey.pool_master, compares: pools/preview}

finish:
  # First, because you need it to find out why a node does not become ready.
  - {name: Write the kubeconfig, run: pki/kubeconfig, once: survey.nodes}
  - {name: Label the nodes, run: addons/nodes, once: survey.nodes, compares: true}
  - {name: Start the CNI of the inventory, run: addons/network, once: cluster.own_network_masters, compares: true}
  # After the labels, by which its pods choose the masters. Before the objects of the inventory, whose pods need initialized nodes.
  - {name: Start the cloud controller manager, run: addons/cloud_controller, once: cluster.cloud_masters, compares: true}
  # Nothing may wait for the CNI before the step that can repair it. If it is an add-on, these waits come after the add-ons.
  - name: Hand the nodes over to the cloud controller manager
    run: addons/cloud_nodes
    once: survey.nodes
    needs: cluster.cloud_nodes
    unless: cluster.has_network_addon
    compares: true
  - name: Wait for the manifests of the CNI
    run: addons/await_network_manifests
    once: survey.nodes
    needs: cluster.own_network_nodes
    unless: cluster.has_network_addon
  # After the nodes, because pods need a node that is ready.
  - {name: Apply the add-ons, run: addons/apply, once: cluster.masters, compares: true}
  - name: Wait for the cloud controller manager
    run: addons/await_cloud_controller
    once: cluster.cloud_masters
    needs: cluster.has_network_addon
    unless: run.is_check
  - name: Hand the nodes with their CNI over to the cloud controller manager
    run: addons/cloud_nodes
    once: cluster.cloud_nodes
    needs: cluster.has_network_addon
    compares: true
  # Any add-on may be the CNI, even if the inventory does not say so.
  - {name: Wait for the CNI of the inventory, run: addons/await_network, once: survey.nodes, needs: cluster.own_network_nodes}
  - {name: Look for a canary that stays cordoned, run: upgrade/check_canaries, once: survey.workers_without_node, unless: run.is_check}

after_changes:
  - {name: Wait until the applications are ready again, run: workers/await_applications, once: cluster.hosts, needs: run.has_ready_applications, always: true}
  - {name: Run the hooks, run: cluster/hooks, hosts: cluster.hosts, needs: run.has_hooks, always: true}
  - {name: Send what the run has changed to the backup storage, run: pki/send_state, hosts: cluster.with_remote, always: true}
  # Last, so that a check that fails writes no plan.
  - {name: Write the plan files, run: upgrade/write_plan, hosts: preview.cluster.hosts, needs: run.is_check, always: true}
