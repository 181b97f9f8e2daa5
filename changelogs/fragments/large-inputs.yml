---
bugfixes:
  - >-
    restore_objects - with ``restore_objects_names``, a master decodes only what can belong to these objects.
    A master gets the objects of a large namespace in batches.
  - >-
    rotate_keys - an etcd member reads Secrets and ConfigMaps in small pages. It needed several times their size in memory.
  - >-
    Playbooks - a key, record, template or archive of keys of more than 64 MiB is refused without being read.
    So is a variable whose YAML aliases expand beyond the limits, also behind an expression.
  - >-
    Playbooks - an error says "Nothing was changed" only if the run has changed no host.
