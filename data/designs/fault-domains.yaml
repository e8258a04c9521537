apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata:
  name: sample-cluster
  namespace: fdb
spec:
  version: 7.3.69
  processCounts: {storage: 6, log: -1, stateless: -1}
  distributionConfig:
    enabled: true
    desiredFaultDomains: 3
status:
  processGroups:
    storage-1: {processClass: storage, addresses: [10.1.0.1], faultDomain: storage-0}
    storage-2: {processClass: storage, addresses: [10.1.0.2], faultDomain: storage-1}
    storage-3: {processClass: storage, addresses: [10.1.0.3], faultDomain: storage-2}
    storage-4: {processClass: storage, addresses: [10.1.0.4], faultDomain: storage-0}
    storage-5: {processClass: storage, addresses: [10.1.0.5], faultDomain: storage-1}
    storage-6: {processClass: storage, addresses: [10.1.0.6], faultDomain: storage-2}
