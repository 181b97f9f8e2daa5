---
name: tests

"on":
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # Some tests run earlier commits of the collection.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version-file: .python-version
      - run: make test

  list-older-versions:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      versions: ${{ steps.list.outputs.versions }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # The other jobs use the newest one. Each older one gets its oldest Python.
      - id: list
        run: |
          versions=$(grep -v '^#' tests/gate/ansible_versions.txt |
            jq --raw-input --null-input --compact-output '[inputs | split(" ") | {ansible: .[0] | sub("[.][0-9]+$"; ""), python: .[1]}][1:]')
          echo "versions=$versions" >>"$GITHUB_OUTPUT"

  older-ansible:
    needs: list-older-versions
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list-older-versions.outputs.versions) }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: ${{ matrix.python }}
      - run: make older-sanity interface-tests playbook-tests
        env:
          ANSIBLE: ${{ matrix.ansible }}

  test-lab:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version-file: .python-version
      - name: Restore the binaries
        id: binaries
        uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/quorate/artifacts
          key: artifacts-${{ hashFiles('lab/*.py', 'lab/go/**', 'plugins/module_utils/_component_table.py') }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: artifacts-${{ hashFiles('lab/*.py', 'lab/go/**', 'plugins/module_utils/_component_table.py') }}-
      - run: make test-lab
      # A failed run keeps what it has built. Its cache may lack binaries, so each run saves under a key of its own.
      - name: Save the binaries
        if: ${{ !cancelled() }}
        uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/quorate/artifacts
          key: ${{ steps.binaries.outputs.cache-primary-key }}
