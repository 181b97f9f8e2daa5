---
# So that the tests do not have to wait long.
heal_after: 5
