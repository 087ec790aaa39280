import { describe, test } from "vitest";
import { checkDiagnostics } from "../../../support/check.ts";

describe("the merge key changed", () => {
  const service = (owners: string, finding: string): string => `
//- manifest
kind: Service
spec:
  ports:
    - name: http
      ^^^^^^^^^^ ${finding}
      port: 8080
//- live
spec:
  ports:
    - name: http     ${owners}
      port: 80       ${owners.replaceAll(/\.@\S+/g, "")}
      protocol: TCP
`;

  test("sole owner: the new item replaces the old one", () =>
    checkDiagnostics(service("# .@ci @ci", "hint moved-item 💡 delete ports[80/TCP] and add ports[8080/TCP]")));

  test("co-owned: both items remain, and the duplicate port name is rejected", () =>
    checkDiagnostics(
      service("# .@ci .@ops @ci @ops", 'error moved-item 💡 ports[80/TCP] stays … "ops" set it … "http"'),
    ));

  test("a renamed container loses other managers' fields, and so lacks an image", () =>
    checkDiagnostics(`
//- manifest
kind: Deployment
spec:
  template:
    spec:
      containers:
        - name: app
          ^^^^^^^^^ error moved-item 💡 containers[app].image
          workingDir: /srv
//- live
spec:
  template:
    spec:
      containers:
        - name: web          # .@ci @ci
          workingDir: /srv   # @ci
          image: web:1       # @setter=Update
`));
});

describe("no finding", () => {
  test("the removed and the added item have nothing in common", () =>
    checkDiagnostics(`
//- manifest
kind: Service
spec:
  ports:
  ^^^^^ hint removes-field 💡 Apply will delete ports[80/TCP]
    - name: metrics
      port: 9090
//- live
spec:
  ports:
    - name: http     # .@ci @ci
      port: 80       # @ci
      protocol: TCP
`));

  test("two old items match equally", () =>
    checkDiagnostics(`
//- manifest
kind: Service
spec:
  ports:
  ^^^^^ hint removes-field 💡 Apply will delete ports[80/TCP] and ports[81/TCP]
    - { port: 82, appProtocol: http }
//- live
spec:
  ports:
    - port: 80            # .@ci @ci
      appProtocol: http   # @ci
      protocol: TCP
    - port: 81            # .@ci @ci
      appProtocol: http   # @ci
      protocol: TCP
`));

  test.each([
    ["denied", "", "state=denied"],
    ["stale", "", "state=stale"],
  ])("%s", (_, options, state) =>
    checkDiagnostics(`
//- manifest ${options}
kind: Service
spec:
  ports: [{ name: http, port: 8080 }]
//- live ${state}
spec:
  ports:
    - name: http     # .@ci @ci
      port: 80       # @ci
      protocol: TCP
`),
  );

  test("text that does not parse", () =>
    checkDiagnostics(`
//- manifest
kind: Service
spec: {
  ports: [{ name: http, port: 8080 }]
//- live
spec:
  ports:
    - name: http     # .@ci @ci
      port: 80       # @ci
`));
});
