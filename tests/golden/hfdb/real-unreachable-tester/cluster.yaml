apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata:
  name: fdb-cluster-dfbv55sk
spec:
  version: 7.1.43
  imageType: split
  logGroup: LOG_GROUP
  processCounts:
    storage: 5
    log: 5
    stateless: 9
  databaseConfiguration:
    redundancy_mode: triple
    storage_engine: ssd-2
    logs: 3
    resolvers: 1
    proxies: 2
    usable_regions: 1
  routing:
    useDNSInClusterFile: false
    defineDNSLocalityFields: false
  useExplicitListenAddress: true
  mainContainer:
    enableTls: true
  processes:
    general:
      customParameters:
      - trace_format=json
  storageServersPerPod: 2
status:
  configured: true
  connectionString: fdb_cluster_dfbv55sk:YaasLrKFh0HtqsrlsgoeoX8BImKeuqoX@100.82.36.166:4500:tls,100.82.42.233:4500:tls,100.82.84.110:4500:tls,100.82.118.240:4500:tls,100.82.170.99:4500:tls
  runningVersion: 7.1.43
  storageServersPerDisk:
  - 2
  processGroups:
  - {processGroupID: log-1, processClass: log, addresses: [100.82.84.110], faultDomain: fdb-cluster-dfbv55sk-log-1}
  - {processGroupID: log-2, processClass: log, addresses: [100.82.170.99], faultDomain: fdb-cluster-dfbv55sk-log-2}
  - {processGroupID: log-3, processClass: log, addresses: [100.82.42.233], faultDomain: fdb-cluster-dfbv55sk-log-3}
  - {processGroupID: log-4, processClass: log, addresses: [100.82.118.240], faultDomain: fdb-cluster-dfbv55sk-log-4}
  - {processGroupID: log-5, processClass: log, addresses: [100.82.36.166], faultDomain: fdb-cluster-dfbv55sk-log-5}
  - {processGroupID: stateless-1, processClass: stateless, addresses: [100.82.89.186], faultDomain: fdb-cluster-dfbv55sk-stateless-1}
  - {processGroupID: stateless-2, processClass: stateless, addresses: [100.82.149.78], faultDomain: fdb-cluster-dfbv55sk-stateless-2}
  - {processGroupID: stateless-3, processClass: stateless, addresses: [100.82.16.245], faultDomain: fdb-cluster-dfbv55sk-stateless-3}
  - {processGroupID: stateless-4, processClass: stateless, addresses: [100.82.97.56], faultDomain: fdb-cluster-dfbv55sk-stateless-4}
  - {processGroupID: stateless-5, processClass: stateless, addresses: [100.82.50.180], faultDomain: fdb-cluster-dfbv55sk-stateless-5}
  - {processGroupID: stateless-6, processClass: stateless, addresses: [100.82.170.47], faultDomain: fdb-cluster-dfbv55sk-stateless-6}
  - {processGroupID: stateless-7, processClass: stateless, addresses: [100.82.112.35], faultDomain: fdb-cluster-dfbv55sk-stateless-7}
  - {processGroupID: stateless-8, processClass: stateless, addresses: [100.82.133.85], faultDomain: fdb-cluster-dfbv55sk-stateless-8}
  - {processGroupID: stateless-9, processClass: stateless, addresses: [100.82.39.2], faultDomain: fdb-cluster-dfbv55sk-stateless-9}
  - {processGroupID: storage-1, processClass: storage, addresses: [100.82.33.131], faultDomain: fdb-cluster-dfbv55sk-storage-1}
  - {processGroupID: storage-2, processClass: storage, addresses: [100.82.75.115], faultDomain: fdb-cluster-dfbv55sk-storage-2}
  - {processGroupID: storage-3, processClass: storage, addresses: [100.82.185.36], faultDomain: fdb-cluster-dfbv55sk-storage-3}
  - {processGroupID: storage-4, processClass: storage, addresses: [100.82.161.229], faultDomain: fdb-cluster-dfbv55sk-storage-4}
  - {processGroupID: storage-5, processClass: storage, addresses: [100.82.34.119], faultDomain: fdb-cluster-dfbv55sk-storage-5}
