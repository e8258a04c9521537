apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata:
  name: sample-b
  namespace: fdb
  generation: 4
spec:
  version: 7.3.69
  dataHall: az2
  processGroupIDPrefix: az2
  processCounts:
    storage: 3
    log: 3
    stateless: 2
  databaseConfiguration:
    redundancy_mode: three_data_hall
    logs: 4
  automationOptions:
    replacements:
      enabled: true
  routing:
    useDNSInClusterFile: false
status:
  configured: true
  runningVersion: 7.3.69
  connectionString: sample:Xq3Zk9LmT0@10.1.0.1:4501,10.1.0.2:4501,10.1.0.3:4501,10.2.0.9:4501,10.2.0.10:4501,10.2.0.11:4501,10.3.0.17:4501,10.3.0.18:4501,10.3.0.19:4501
  requiredAddresses:
    nonTLS: true
  storageServersPerDisk: [1]
  logServersPerDisk: [1]
  imageTypes: [unified]
  processGroups:
  - processGroupID: az2-log-1
    processClass: log
    addresses: [10.2.0.9]
    faultDomain: az2-node-1
  - processGroupID: az2-log-2
    processClass: log
    addresses: [10.2.0.10]
    faultDomain: az2-node-2
  - processGroupID: az2-log-3
    processClass: log
    addresses: [10.2.0.11]
    faultDomain: az2-node-3
  - processGroupID: az2-storage-1
    processClass: storage
    addresses: [10.2.0.12]
    faultDomain: az2-node-4
  - processGroupID: az2-storage-2
    processClass: storage
    addresses: [10.2.0.13]
    faultDomain: az2-node-5
  - processGroupID: az2-storage-3
    processClass: storage
    addresses: [10.2.0.14]
    faultDomain: az2-node-6
  - processGroupID: az2-stateless-1
    processClass: stateless
    addresses: [10.2.0.15]
    faultDomain: az2-node-7
  - processGroupID: az2-stateless-2
    processClass: stateless
    addresses: [10.2.0.16]
    faultDomain: az2-node-8
