/** The manifests from which the benchmarks generate their files. */

/** A document of 20 lines. */
export function deployment(name: string): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
  namespace: shop
spec:
  replicas: 2
  selector:
    matchLabels: {app: ${name}}
  template:
    metadata:
      labels: {app: ${name}}
    spec:
      containers:
      - name: web
        image: registry.example.test/web:1
        env:
        - {name: A, value: "1"}
        - {name: B, value: "2"}
---
`;
}

/** A Deployment without a namespace or replicas, which ends inside its `spec`. */
export function deploymentText(name: string, image: string): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers: [{name: main, image: '${image}'}]
`;
}
