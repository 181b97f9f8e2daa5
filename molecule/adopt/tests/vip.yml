---
# A static pod that mounts admin.conf, as kube-vip does.
apiVersion: v1
kind: Pod
metadata: {name: vip, namespace: default}
spec:
  hostNetwork: true
  containers:
    - name: vip
      image: IMAGE
      imagePullPolicy: Never
      args: [pause]
      volumeMounts:
        - {name: kubeconfig, mountPath: /kubeconfig}
  volumes:
    - name: kubeconfig
      hostPath: {path: /etc/kubernetes/admin.conf}
