---
bugfixes:
  - site - works with ansible-core 2.18, and writes the same files as with later versions. The next run with a later version restarts each API server once.
