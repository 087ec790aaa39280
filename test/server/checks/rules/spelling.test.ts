import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { maskSecret } from "../../../../shared/masking/maskSecret.ts";
import { decodeLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { checkDiagnostics, checkFix, checkFixAll } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";

const policy = (ports: string, owner: string): string => `
//- manifest manager=ci
kind: NetworkPolicy
spec:
  podSelector: {}
${ports}
//- live
spec:
  policyTypes: [Ingress]
  podSelector: {}     # @${owner}
  ingress:            # @${owner}
  - ports:
    - port: 80
      protocol: TCP
`;
const plain = "  ingress:\n  - ports:\n    - port: 80 # the web\n";

const widget = (here: string, live: string, owner = "ci"): string => `
//- manifest manager=ci
apiVersion: example.dev/v1
kind: Widget
spec:
${here}
//- live
spec:
${live} # @${owner}
//- schema
types:
- name: root
  map:
    fields:
    - {name: apiVersion, type: {scalar: string}}
    - {name: kind, type: {scalar: string}}
    - {name: metadata, type: {namedType: any}}
    - name: spec
      type: {map: {fields: [{name: wait, type: {scalar: string}}, {name: port, type: {scalar: untyped}}]}}
- name: any
  scalar: untyped
  list: {elementType: {namedType: any}, elementRelationship: atomic}
  map: {elementType: {namedType: any}}
`;

describe("a conflict names an equivalent value as its cause", () => {
  test("defaults inside an atomic list", () => {
    checkDiagnostics(
      policy(
        "  ingress:\n  ^^^^^^^ error apply-conflict 💡 defaults that the cluster filled in\n  - ports:\n    - port: 80",
        "other",
      ),
    );
  });
  test("using the live spelling is part of fix all, and keeps comments", () => {
    const source = policy(plain, "other");
    checkFixAll(
      source,
      "kind: NetworkPolicy\nspec:\n  podSelector: {}\n  ingress:\n  - ports:\n    - port: 80 # the web\n      protocol: TCP\n\n",
    );
  });
  test("durations, numbers as strings, base64", () => {
    checkDiagnostics(
      widget("  wait: 1h30m\n  ^^^^ error apply-conflict 💡 Same duration: write 90m0s", "  wait: 90m0s", "other"),
    );
    checkDiagnostics(
      widget(
        '  port: "80"\n  ^^^^ error apply-conflict 💡 port is "80" here and 80 in the cluster',
        "  port: 80",
        "other",
      ),
    );
    checkDiagnostics(`
//- manifest
kind: ConfigMap
binaryData:
  key: "YWJj\\nZGVm"
  ^^^ error apply-conflict 💡 same base64
//- live
binaryData:
  key: YWJjZGVm # @other
`);
  });
  test("masked Secret data", () => {
    const [snapshot] = readFixture(`
//- manifest manager=ci
kind: Secret
data:
  key: "YWJj\\nZGVm"
//- live
data:
  key: YWJjZGVm # @other
`).snapshots;
    if (snapshot?.live.state !== "live") throw new Error("no live object");
    const digest = (bytes: Uint8Array): string => String(bytes);
    const object = { ...snapshot.object, value: maskSecret(snapshot.object.value, digest) };
    const live = { ...snapshot.live, live: decodeLiveObject(maskSecret(snapshot.live.live.object, digest)) };
    const [finding] = checkSnapshot({ ...snapshot, object, live });
    expect(finding?.code).toBe("apply-conflict");
    expect(finding?.message).toContain("the same base64 as in the cluster");
    const ours = live.live.managedFields.map((entry) => ({ ...entry, manager: "ci" }));
    const own = { ...snapshot, object, live: { ...live, live: { ...live.live, managedFields: ours } } };
    expect(checkSnapshot(own)).toEqual([]);
    expect(predict(own).verdict).toBe("unchanged");
  });
  test("a long near-duration does not cause regex backtracking", () => {
    const endless = `${"1111111111m".repeat(17)}!`;
    checkDiagnostics(
      widget(`  wait: ${endless}\n  ^^^^ error apply-conflict 💡 sets wait to "10m"`, "  wait: 10m", "other"),
    );
  });
  test("a different value is not called equivalent", () => {
    checkDiagnostics(widget("  wait: 61s\n  ^^^^ error apply-conflict 💡 sets wait to 1m.", "  wait: 1m", "other"));
    checkDiagnostics(
      policy(
        "  ingress:\n  ^^^^^^^ error apply-conflict 💡 an atomic list that differs in\n  - ports:\n    - port: 80\n      protocol: UDP",
        "other",
      ),
    );
    checkDiagnostics(`
//- manifest
kind: ConfigMap
data:
  wait: 60s
  ^^^^ error apply-conflict 💡 sets wait to 1m.
//- live
data:
  wait: 1m # @other
`);
  });
});

describe("a hint if the applier is the sole owner", () => {
  test("each apply rewrites the value, and the fix uses the live spelling", () => {
    checkDiagnostics(widget("  wait: 60s\n  ^^^^ hint spelling 💡", "  wait: 1m"));
    checkFix(
      widget("  wait: 60s # a while", "  wait: 1m"),
      "use-live-value",
      "apiVersion: example.dev/v1\nkind: Widget\nspec:\n  wait: 1m # a while\n",
    );
  });
  test("also for client-side apply", () =>
    checkDiagnostics(
      widget("  wait: 60s\n  ^^^^ hint spelling 💡", "  wait: 1m").replace("manager=ci", "manager=ci with=client-side"),
    ));
  test("not for a co-owned field or a placeholder", () => {
    checkDiagnostics(widget("  wait: 60s\n  ^^^^ error apply-conflict 💡", "  wait: 1m", "ci @other"));
    checkDiagnostics(widget("  wait: <WAIT>", "  wait: 1m"));
  });
  test("not for an unowned field", () => checkDiagnostics(widget("  wait: 60s\n  port: 80", "  wait: 1m\n  port: 80")));
});

test.each([
  ["defaults", policy(plain, "ci")],
  [
    "amounts",
    `
//- manifest manager=ci
kind: PersistentVolumeClaim
spec:
  resources:
    requests: { storage: 1024Mi }
//- live
spec:
  resources:
    requests:
      storage: 1Gi # @ci
`,
  ],
  [
    "bytes",
    `
//- manifest manager=ci
kind: ConfigMap
binaryData:
  key: "YWJj\\nZGVm"
//- live
binaryData:
  key: YWJjZGVm # @ci
`,
  ],
])("a value that the server normalises is unchanged, with no finding: %s", (_, source) => {
  const [snapshot] = readFixture(source).snapshots;
  expect(snapshot && checkSnapshot(snapshot)).toEqual([]);
  expect(snapshot && predict(snapshot).verdict).toBe("unchanged");
});
