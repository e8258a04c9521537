apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-0
    namespace: shop
    labels: {app: web, controller-revision-hash: web-6f7d}
    ownerReferences: [{kind: StatefulSet, name: web}]
  spec: {nodeName: n0}
  status: {phase: Running, conditions: [{type: Ready, status: "False"}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-1
    namespace: shop
    labels: {app: web, controller-revision-hash: web-6f7d}
    ownerReferences: [{kind: StatefulSet, name: web}]
  spec: {nodeName: n1}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-2
    namespace: shop
    labels: {app: web, controller-revision-hash: web-6f7d}
    ownerReferences: [{kind: StatefulSet, name: web}]
  spec: {nodeName: n2}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: data-web-0, namespace: shop}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: data-web-1, namespace: shop}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: data-web-2, namespace: shop}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: data-web-3, namespace: shop}
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: {name: web, namespace: shop}
  spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}
