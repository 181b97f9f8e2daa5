---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook restore_objects to bring a namespace or some objects back from a backup
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Creates the objects of a snapshot that a running cluster lacks. The playbook C(restore_objects) uses it.
      - C(restore_snapshot) names the snapshot. By default it is the latest one.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      restore_objects_namespace:
        description:
          - Namespace to restore, or that of the named objects. Set it for one run only.
        type: str
        default: ""
      restore_objects_names:
        description:
          - Objects to restore in place of the whole namespace, such as deployment/web. What they own comes with them. Set it for one run only.
        type: list
        elements: str
        default: []
      restore_objects_confirmed:
        description:
          - Confirms the manifests. Set it to the checksum that the preview prints, for one run only.
        type: str
        default: ""
      restore_objects_skip_unreadable:
        description:
          - Whether to go on without the objects that are damaged, or whose encryption key is lost. Set it for one run only.
        type: bool
        default: false
      restore_objects_timeout:
        description:
          - Seconds to wait for each throwaway server, and then for admission webhooks and the binding of volumes.
        type: int
        default: 300
