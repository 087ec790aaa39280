spec:
  template:
    spec:
      tolerations:
        - {key: spot, operator: Exists}
        - {key: dedicated, operator: Exists}
