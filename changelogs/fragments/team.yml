---
minor_changes:
  - >-
    Teams - a run fetches a missing or outdated ``pki`` from the masters, or from an archive in ``snapshots``.
    So a colleague needs only the inventory, SSH access and the passphrase.
breaking_changes:
  - >-
    Keys - with a passphrase, and with ``pki`` neither in backup storage nor in Git, masters and etcd nodes keep an encrypted copy of ``pki``.
    If the passphrase could be guessed, change it, or set ``pki_copy_on_masters`` to false before the next run.
  - >-
    Records - Git ignores the ``.txt`` files beside the inventory, except ``artifacts.lock.txt``. Remove them from ``git add`` in your scripts.
    A run no longer updates a tracked file from the cluster. If ``git ls-files '*.txt'`` lists the others, untrack them with ``git rm --cached``.
  - Records - a preview no longer updates the ``.txt`` files. Run ``status`` before you read or edit one, or copy it for ``bundle``.
  - >-
    Teams - a run is also refused if a colleague has applied another value of a setting that you have changed too, as before a reviewer amended it.
    Pull, or add ``-e cluster_allow_outdated_checkout=true`` once.
security_fixes:
  - >-
    Teams - a checkout with a commit of its own could put back a secret, a manifest or a template that a colleague had replaced. Now it is refused.
    Masters and etcd nodes had short digests of settings, which could confirm a guessed password within a list or a URL. The next ``site`` encrypts them.
bugfixes:
  - Teams - a file that no run reads no longer locks a colleague out, and no run changes a tracked ``.gitignore``.
  - rotate_ca - a repeated rebuild of ``pki`` shows again what is lost.
