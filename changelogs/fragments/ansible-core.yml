---
breaking_changes:
  - >-
    Ansible - the collection needs ansible-core 2.19 or later, because upstream has ended 2.18. On each control node, run ``pip install 'ansible-core>=2.19'``.
    In AWX, build the execution environment again from ``docs/examples/execution-environment.yml``, and select it in each job template.
