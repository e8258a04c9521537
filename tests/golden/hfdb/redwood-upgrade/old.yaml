apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata: {name: shop}
spec:
  version: 7.3.63
  databaseConfiguration: {storage_engine: ssd-redwood-1-experimental}
