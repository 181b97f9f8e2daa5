---
# What the lab changes in the values of the page. IMAGE stands for the image of lab/cilium.py, which has no Envoy.
image: {override: IMAGE, pullPolicy: Never}
operator:
  image: {override: IMAGE, pullPolicy: Never}
  replicas: 1
envoy: {enabled: false}
l7Proxy: false

# The hosts share the kernel of the machine. So Cilium loads no modules, and does not apply the files of sysctl.d again.
# A container may also lack SYS_RESOURCE.
sysctlfix: {enabled: false}
securityContext:
  capabilities:
    ciliumAgent: [CHOWN, DAC_OVERRIDE, FOWNER, IPC_LOCK, KILL, NET_ADMIN, NET_RAW, SETGID, SETUID, SYSLOG, SYS_ADMIN]
    cleanCiliumState: [NET_ADMIN, SYS_ADMIN]

# No agent starts if it would see the sysctls of the machine, or its root cgroup, which has the inode 1.
extraInitContainers:
  - name: require-isolation
    image: IMAGE
    imagePullPolicy: Never
    command:
      - bash
      - -exc
      - |
        test "$(stat -f -c %T /kernel/timer_migration)" = tmpfs
        test "$(stat -f -c %T /kernel/unprivileged_bpf_disabled)" = tmpfs
        test -e /run/cilium/cgroupv2/cgroup.procs
        test "$(stat -c %i /run/cilium/cgroupv2)" -gt 1
    volumeMounts:
      - {name: host-proc-sys-kernel, mountPath: /kernel}
      - {name: cilium-run, mountPath: /run/cilium}
