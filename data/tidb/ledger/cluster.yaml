# Six half-full TiKV stores in three zones. pd.json has what pd-ctl prints about them.
apiVersion: pingcap.com/v1alpha1
kind: TidbCluster
metadata: {name: ledger, namespace: db}
spec:
  version: v8.5.5
  pd: {baseImage: pingcap/pd, replicas: 3, requests: {storage: 10Gi}, config: {}}
  tikv: {baseImage: pingcap/tikv, replicas: 6, requests: {storage: 500Gi}, config: {}}
  tidb: {baseImage: pingcap/tidb, replicas: 2, config: {}}
