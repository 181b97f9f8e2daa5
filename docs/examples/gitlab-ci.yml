---
# .gitlab-ci.yml: a plan for each merge request, and a manual job that applies the plan of the default branch.
# A pipeline schedule runs only the job drift.
# The runner needs Ansible, the collection, the SSH key, all hosts in known_hosts, and rclone if you use backup storage.
# Put your vault password into a file that ANSIBLE_VAULT_PASSWORD_FILE names.
plan:
  stage: test
  script:
    - ansible-playbook -i inventory/hosts.yml quorate.kubernetes.site --check -e cluster_plan_json=plan.json -e cluster_plan_markdown=plan.md
  artifacts:
    expose_as: plan
    paths: [plan.md, plan.json]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: never
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" || $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

apply:
  stage: deploy
  needs: [plan]
  resource_group: cluster
  script:
    - ansible-playbook -i inventory/hosts.yml quorate.kubernetes.site -e cluster_plan_approved=plan.json
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: never
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: manual

drift:
  stage: test
  script:
    - ansible-playbook -i inventory/hosts.yml quorate.kubernetes.site --check -e cluster_plan_json=plan.json -e cluster_plan_fail_on_drift=true
  artifacts:
    when: always
    paths: [plan.json]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
