apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata:
  name: sample-c
  namespace: fdb
  generation: 4
spec:
  version: 7.3.69
  dataHall: az3
  processGroupIDPrefix: az3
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
  - processGroupID: az3-log-1
    processClass: log
    addresses: [10.3.0.17]
    faultDomain: az3-node-1
  - processGroupID: az3-log-2
    processClass: log
    addresses: [10.3.0.18]
    faultDomain: az3-node-2
  - processGroupID: az3-log-3
    processClass: log
    addresses: [10.3.0.19]
    faultDomain: az3-node-3
  - processGroupID: az3-storage-1
    processClass: storage
    addresses: [10.3.0.20]
    faultDomain: az3-node-4
  - processGroupID: az3-storage-2
    processClass: storage
    addresses: [10.3.0.21]
    faultDomain: az3-node-5
  - processGroupID: az3-storage-3
    processClass: storage
    addresses: [10.3.0.22]
    faultDomain: az3-node-6
  - processGroupID: az3-stateless-1
    processClass: stateless
    addresses: [10.3.0.23]
    faultDomain: az3-node-7
  - processGroupID: az3-stateless-2
    processClass: stateless
    addresses: [10.3.0.24]
    faultDomain: az3-node-8
