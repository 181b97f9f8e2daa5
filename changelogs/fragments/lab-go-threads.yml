---
minor_changes:
  - lab - Go programs in containers use at most half of the cores each.
