---
minor_changes:
  - The internal steps of the control node are no longer modules, so ``ansible-doc -l`` lists about half as many. The public modules are the same.
