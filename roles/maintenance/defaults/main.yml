---
# The host to take out for maintenance. Pass it with -e.
maintenance_take_out: ""

# The host to bring back. Pass it with -e.
maintenance_bring_back: ""
