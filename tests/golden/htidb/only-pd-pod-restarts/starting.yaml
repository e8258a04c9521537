apiVersion: apps/v1
kind: StatefulSet
metadata: {name: one-pd, namespace: db}
spec: {replicas: 1, updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}}
status: {replicas: 1, currentRevision: old, updateRevision: new}
---
apiVersion: v1
kind: Pod
metadata: {name: one-pd-0, namespace: db, labels: {controller-revision-hash: new}}
spec: {nodeName: n1}
status: {phase: Running, conditions: [{type: Ready, status: "False", lastTransitionTime: "2026-03-01T12:00:00Z"}]}
