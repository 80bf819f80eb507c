apiVersion: example.com/v1
kind: Widget
metadata:
  name: first
  namespace: shop
  labels: {app: web}
spec:
  size: 0
  ratio: 0.75
  color: "on"
  port: http
  note: "Grüße, 世界 🚀 <a href='x'>&</a>"
  parts: [{name: wheel, since: "2027-01-01T00:00:00Z"}, {name: axle}]
  tags: {empty: ""}
  template: {apiVersion: v1, kind: ConfigMap, metadata: {name: inner}}
  free:
    integers: [0, -1, 23, 24, 255, 256, 65536, 4294967296, 9007199254740993, 9223372036854775807, -9223372036854775808]
    fractions: [0.5, -1.5, 0.1, 100000.5, 3.141592653589793, 1.0e-7, 0.00001, 1.0e+21, 1.5e+300]
    others: [true, false, null, "", [], {}, [[1], []], [{}]]
    words: ["on", "y", "0755", "1e3", "12:30", "null", "~", "2027-01-01"]
    text: "first line\n  second line\n"
status:
  size: 0
  selector: app=web
---
apiVersion: example.com/v1
kind: Gadget
metadata: {name: first}
spec: {enabled: false}
---
apiVersion: example.com/v1
kind: Gizmo
metadata: {name: first}
