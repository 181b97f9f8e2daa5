---
name: long tests

"on":
  schedule:
    - cron: "17 1 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list-parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version-file: .python-version
      - run: make venv
      - id: list
        run: |
          parts=$(.venv/bin/python -m tests.gate.scenarios list gate long release |
            jq --raw-input --null-input --compact-output '["checks", (inputs | "molecule SCENARIO=" + .)]')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"
        shell: bash

  # Together they are `make test-all`, which would take longer than a job may.
  part:
    needs: list-parts
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        arguments: ${{ fromJSON(needs.list-parts.outputs.parts) }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # Some tests run earlier commits of the collection.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version-file: .python-version
      # Some tests install programs from conda-forge. The runner has conda, but they need micromamba.
      - name: Install micromamba
        run: |
          "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/micromamba" micromamba
          sudo install "$RUNNER_TEMP/micromamba/bin/micromamba" /usr/local/bin
      - name: Restore the binaries of the workflow tests
        uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/quorate/artifacts
          key: artifacts-${{ hashFiles('lab/*.py', 'lab/go/**', 'plugins/module_utils/_component_table.py') }}-
      - run: make ${{ matrix.arguments }}
