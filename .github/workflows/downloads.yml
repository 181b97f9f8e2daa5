---
name: downloads

"on":
  push:
    branches: [main]
  pull_request:
  schedule:
    # Upstream can remove or replace a file at any time.
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check-downloads:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version-file: .python-version
      # Runners share their addresses, and so GitHub's limit for anonymous requests.
      - name: Log in to the API of GitHub
        env:
          TOKEN: ${{ github.token }}
        run: |
          umask 077
          echo "machine api.github.com login x-access-token password $TOKEN" >~/.netrc
      - run: make check-downloads
