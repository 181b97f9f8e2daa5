---
# Creates the CAs on the control node, issues the certificates of the hosts, and writes the kubeconfigs.
# Each key is created on its host and never leaves it. The control node signs the certificate. If nothing has to change, the host is not contacted.
#
# The work begins in playbooks/site.yml, and not here. It uses the role in these steps, between those of other roles.
# A step runs only if a host needs it.
#
#   STEP                                                                 HOSTS       TASK FILE         MODULES
#   Check the CAs                                                        once        authorities.yml   authorities
#   Create missing CAs                                                   once        authorities.yml   authorities
#   Send new CAs and keys to the backup storage before a host uses them  once        send_keys.yml     remote_state
#   Install the certificates                                             in batches  certificates.yml  certificates
#   Write the kubeconfig                                                 once        kubeconfig.yml    kubeconfig
#   Send what the run has changed to the backup storage                  once        send_state.yml    cluster_records, remote_state
#
# `make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.

- name: Refuse to run without the playbook
  ansible.builtin.fail:
    msg: >-
      The role pki cannot run alone, because it relies on the checks and the order of a playbook. It has changed nothing.
      Run the playbook quorate.kubernetes.site, or use it with import_playbook.
  # Also with --tags, which would otherwise skip the role without a word.
  tags: [always]
