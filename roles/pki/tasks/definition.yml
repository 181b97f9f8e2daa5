---
# No tasks: importing this file loads the settings of pki, such as the directory of its archives. The role rotate reads them.
[]
