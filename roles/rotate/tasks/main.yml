---
# Replaces CAs and keys in three stages, without downtime. The playbooks `rotate_ca` and `rotate_keys` use its entry points in their order.
#
# The work begins in playbooks/rotate_ca.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                    HOSTS     TASK FILE                  MODULES
#   Rebuild a lost pki from the masters                     together  rebuild.yml                master_keys_info, rebuilt_pki
#   Change the CAs and keys on the control node             together  stage.yml                  rotation, kubeadm_files_info, adoption_plan, components
#   Find out which resources have encrypted values in etcd  once      encryption_keys.yml        etcd_encryption_info
#   Find pods that trust only the old CA                    once      api_clients.yml            api_clients_info
#   Find tokens that the old key signed                     once      tokens.yml                 service_account_tokens_info
#   Encrypt all stored objects again                        once      encrypt.yml                encrypted_objects
#   Check which keys still encrypt values in etcd           once      encryption_keys.yml        etcd_encryption_info
#   Remove the old CAs from extension API servers           once      extension_authorities.yml  manifests
#   Finish the rotation                                     once      end.yml                    rotation, summary
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role rotate cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.rotate_ca or quorate.kubernetes.rotate_keys, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
