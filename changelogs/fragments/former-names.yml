---
breaking_changes:
  - The control node needs PyNaCl, as ``requirements.txt`` says. If a run reports that it is missing, install that file for the Python that runs Ansible.
  - |
    The deprecated names are removed. A run refuses an inventory that sets one of the three variables. Replace each name as follows.

    .. list-table::
       :header-rows: 1

       * - Former name
         - Today
       * - variable ``etcd_snapshot_spread``
         - ``etcd_snapshot_randomized_delay``
       * - variable ``heal_pause``
         - ``heal_cooldown``
       * - variable ``artifacts_refusals``, option ``refusals``
         - a task with ``ansible.builtin.assert``
       * - option ``hand_over`` of ``etcd_quorum``
         - ``transfer_leadership``
       * - results ``handed_over_to`` and ``sum`` of ``etcd_quorum``
         - ``new_leader`` and ``counts``
       * - result ``held`` of ``cluster_info``
         - ``blocked_pods``
       * - result ``stayed`` of ``node``
         - ``daemonset_pods``
       * - callback ``still_running``
         - the callback ``progress``
       * - callback ``light_forks``, vars plugin ``light_start``
         - nothing. Remove them from ``ansible.cfg``
       * - module ``group_host``
         - ``ansible.builtin.add_host``
       * - module ``local_aside``
         - ``local_backup``, which is internal
       * - module ``rollout``, filters ``batch_size`` and ``upgrade_steps``
         - the playbooks ``site``, ``upgrade`` and ``reboot``, which print the order of their restarts
       * - filters ``etcd_founding``, ``flannel_changes``, ``host_problems``, ``setting_changes`` and ``upgrade_findings``
         - the playbook ``site`` with ``--check``
       * - filter ``etcd_removal_problem``
         - the option ``also_leaving`` of ``etcd_quorum``
       * - filters ``etcd_replacements`` and ``removal_plan``
         - the playbooks ``heal`` and ``remove``
       * - former options and results of internal modules, and former names in ``tasks_from``
         - the playbooks, with ``import_playbook``
       * - option ``join_groups``, and the groups that modules added, such as ``host_lacks_artifacts``
         - ``ansible.builtin.group_by``
       * - ``reachable_master(groups)``
         - the same filter with a list of the reachable masters
       * - ``docs/examples/download.yml``
         - the playbook ``bundle``
       * - the pages in ``docs/howto``
         - the index of the manual
