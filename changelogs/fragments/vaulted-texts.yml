---
security_fixes:
  - >-
    The output, plan files, history, status files and diagnoses hide each value of eight characters or more from Ansible Vault, whatever its name.
    Earlier plan files and logs may contain such values. Delete them, and replace the secrets that others could read there.
breaking_changes:
  - >-
    Each value of an encrypted file of variables or hosts is hidden, also in ``status.json``, ``plan.json`` and the messages of results.
    If a program reads a harmless value there, such as an address, move this value to a file that is not encrypted.
  - >-
    In a run with a vault password, diffs and plans show old values of eight characters or more as ``(hidden)``, unless they are known to be harmless.
    Read such a value in the history of your inventory. An approved plan whose object names come from a vault has to be made again.
