---
# .github/workflows/cluster.yml: a plan for each push, and a job that applies it.
# Give the environment "cluster" required reviewers. They read the plan in the summary of the workflow.
# The runner needs Ansible, the collection, the SSH key, all hosts in known_hosts, and rclone if you use backup storage.
# Put your vault password into a file that ANSIBLE_VAULT_PASSWORD_FILE names.
"on":
  push:
    branches: [main]
concurrency: cluster
jobs:
  plan:
    runs-on: self-hosted
    steps:
      - uses: actions/checkout@v4
      - run: ansible-playbook -i inventory/hosts.yml quorate.kubernetes.site --check -e cluster_plan_json=plan.json -e cluster_plan_markdown=plan.md
      - run: cat plan.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v4
        with: {name: plan, path: plan.json}
  apply:
    needs: plan
    environment: cluster
    runs-on: self-hosted
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with: {name: plan}
      - run: ansible-playbook -i inventory/hosts.yml quorate.kubernetes.site -e cluster_plan_approved=plan.json
