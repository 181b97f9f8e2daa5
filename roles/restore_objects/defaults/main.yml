---
# Namespace to restore, or that of the named objects. Set it for one run only.
restore_objects_namespace: ""

# Objects to restore in place of the whole namespace, such as deployment/web. What they own comes with them. Set it for one run only.
restore_objects_names: []

# Confirms the manifests. Set it to the checksum that the preview prints, for one run only.
restore_objects_confirmed: ""

# Whether to go on without the objects that are damaged, or whose encryption key is lost. Set it for one run only.
restore_objects_skip_unreadable: false

# Seconds to wait for each throwaway server, and then for admission webhooks and the binding of volumes.
restore_objects_timeout: 300
