"""A chart with all that makes a release hard. No kubelet runs, so a replica or a hook never gets ready."""

from __future__ import annotations

from pathlib import Path

VALUES = "greeting: hello\nword: none\nreplicas: 0\nclaims: []\nmaps: []\n"
OBJECTS = """\
apiVersion: v1
kind: Secret
metadata: {name: shop}
stringData: {word: {{ quote .Values.word }}, generated: {{ randAlphaNum 20 | quote }}}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop
  labels: {tier: {{ .Values.tier | default "web" | quote }}}
data:
  greeting: {{ required "a greeting is needed" .Values.greeting | quote }}
  url: {{ printf "sql://shop:%s@db" .Values.word | quote }}
  encoded: {{ printf "shop:%s" .Values.word | b64enc | quote }}
  checksum: {{ sha256sum .Values.word | quote }}
  generated: {{ randAlphaNum 20 | quote }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: shop}}
  template:
    metadata:
      labels:
        # Many charts repeat a key.
        app: shop
        app: shop
    spec: {containers: [{name: shop, image: shop}]}
{{- range .Values.maps }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ . }}}
{{- end }}
{{- range .Values.claims }}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: {{ $.Release.Namespace }}-{{ . }}}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Mi}, hostPath: {path: /nonexistent}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: {{ . }}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}, volumeName: {{ $.Release.Namespace }}-{{ . }}}
{{- end }}
{{- range .Values.objects }}
---
{{ toYaml . }}
{{- end }}
"""


def write(folder: Path, version: str = "1.0.0") -> None:
    (folder / "templates").mkdir(parents=True, exist_ok=True)
    (folder / "Chart.yaml").write_text(f"apiVersion: v2\nname: shop\nversion: {version}\n")
    (folder / "values.yaml").write_text(VALUES)
    (folder / "templates/objects.yaml").write_text(OBJECTS)


def definition(group):
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
    spec = {"group": group, "scope": "Namespaced", "names": {"kind": "Cart", "plural": "carts"}, "versions": [version]}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"carts.{group}"},
        "spec": spec,
    }


def thing(kind, name, *, hook="", **more):
    metadata = {"name": name, **({"annotations": {"helm.sh/hook": hook}} if hook else {})}
    return {"apiVersion": "v1", "kind": kind, "metadata": metadata, **more}


def endless_hook(event):
    return thing("Pod", "hook", hook=event, spec={"containers": [{"name": "hook", "image": "hook"}]})
