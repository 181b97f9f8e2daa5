---
# Directory of the control node into which adopt_survey writes the inventory and its report. A relative path starts at the working directory.
adopt_survey_directory: surveyed

# Whether to accept an API outage. Required if the cluster has fewer than three masters, or if its endpoint is one master.
adopt_accept_downtime: false

# Variables in which the inventory may differ from what the survey proposes.
adopt_accept_differences: []

# Confirms that adopt_finish rules out a rollback to kubeadm. Set it to the cluster name, for one run only, as an extra variable.
adopt_confirmed: ""

# Seconds to wait for a static pod or the pod of a DaemonSet to stop, or to become ready.
adopt_timeout: 180
