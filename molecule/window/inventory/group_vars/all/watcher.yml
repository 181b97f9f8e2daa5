---
# Short, so that a test can keep a member down for longer.
heal_after: 60
