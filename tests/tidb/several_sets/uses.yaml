# The uses of several sets: the --set assignments for each format, the nodes that each new set gets, and the number of stores removed.
bigger local disks:
  clusters:
  - +big.tikv.requests.storage=1Ti
  - big.tikv.nodeSelector.pool=new
  - tikv.replicas=0
  groups:
  - +TiKVGroup/big.template.spec.volumes[data].storage=1Ti
  - big.template.spec.overlay.pod.spec.nodeSelector.pool=new
  - kv.replicas=0
  nodes: {big: [big-1, big-2, big-3]}
  removed: 3
exact counts per zone:
  clusters:
  - +zb.tikv.replicas=2
  - "zb.tikv.nodeSelector={topology.kubernetes.io/zone: b}"
  - +zc.tikv.replicas=1
  - "zc.tikv.nodeSelector={topology.kubernetes.io/zone: c}"
  - tikv.replicas=2
  groups:
  - +TiKVGroup/zb.replicas=2
  - "zb.template.spec.overlay.pod.spec.nodeSelector={topology.kubernetes.io/zone: b}"
  - +TiKVGroup/zc.replicas=1
  - "zc.template.spec.overlay.pod.spec.nodeSelector={topology.kubernetes.io/zone: c}"
  - kv.replicas=2
  nodes: {zb: [b-1, b-2], zc: [c-1]}
  removed: 1
mixed node sizes:
  clusters:
  - +big.tikv.requests.cpu=24
  - big.tikv.nodeSelector.pool=new
  groups:
  - +TiKVGroup/big.template.spec.resources.cpu=24
  - big.template.spec.overlay.pod.spec.nodeSelector.pool=new
  nodes: {big: [big-1, big-2, big-3]}
  removed: 0
isolated TiDB servers:
  clusters:
  - +olap.tidb.requests.cpu=6
  - olap.tidb.nodeSelector.pool=olap
  groups:
  - +TiDBGroup/olap.template.spec.resources.cpu=6
  - olap.template.spec.overlay.pod.spec.nodeSelector.pool=olap
  nodes: {olap: [olap-1, olap-1]}
  removed: 0
