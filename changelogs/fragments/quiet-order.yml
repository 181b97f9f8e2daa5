---
bugfixes:
  - quiet callback - in a log of standard output and standard error, a warning now follows the name of its task.
