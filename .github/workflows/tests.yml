---
name: tests

"on":
  push:
    branches: [main]
  pull_request:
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
