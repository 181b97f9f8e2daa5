---
minor_changes:
  - >-
    kubeconfig - ``pki_user_revoke`` revokes all kubeconfigs of a person, whatever their groups.
    ``pki_user_namespace: "*"`` gives a role on the whole cluster, and another ``pki_user_role`` replaces the former one.
breaking_changes:
  - >-
    kubeconfig - a role or a namespace that does not exist is refused, and no file is written.
    So is the group ``system:masters``, which cannot be revoked. Use ``quorate:admins`` instead.
  - kubeconfig - it takes the run lock to record the file, so it waits for other runs. Do not call it from a hook.
