spec:
  tikv:
    extra:
    - name: big
      replicas: 2
      requests: {storage: 1Ti}
    - name: north
      replicas: 1
      nodeSelector: {topology.kubernetes.io/zone: north}
