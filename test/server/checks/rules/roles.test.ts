/**
 * The role of each managedFields entry, and what follows from it. test/cluster/formerDeployers.test.ts carries the
 * cures out.
 */

import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import type { Finding } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import { readFixture } from "../../../support/fixture.ts";
import { checkResolution } from "../../../support/resolutions.ts";

function readSnapshot(source: string, overrides: Partial<Snapshot> = {}): Snapshot {
  const [snapshot] = readFixture(source).snapshots;
  if (snapshot === undefined) throw new Error("the fixture has no object");
  return { ...snapshot, ...overrides };
}

const check = (source: string, overrides?: Partial<Snapshot>): readonly Finding[] =>
  checkSnapshot(readSnapshot(source, overrides));

/** `owner` shares the file's keys a and b, and alone holds `old`. */
const sharedConfigMap = (owner: string, options = ""): string => `
//- manifest ${options}
kind: ConfigMap
data:
  a: x
  b: x
//- live context=prod
data:
  a: x     # @ci @${owner}
  b: x     # @ci @${owner}
  old: x   # @${owner}
`;

test.each([
  ["ci=Update", "own", "left-behind"],
  ["helm", "deployer", "left-behind"],
  ["Terraform", "deployer", "left-behind"],
  ["pulumi-kubernetes-1a2b", "deployer", "left-behind"],
  ["argocd-controller", "deployer", "left-behind"],
  ["old-name", "deployer", "left-behind"],
  ["kubectl-create=Update", "deployer", "left-behind"],
  ["kubectl=Update", "hand", "edited-by-hand"],
  ["kubectl-argo-rollouts=Update", "hand", "edited-by-hand"],
  ["headlamp=Update", "hand", "edited-by-hand"],
  ["kubernetes-mcp-server", "hand", "edited-by-hand"],
  ["mcp-operator", "controller", undefined],
  ["cert-manager-certificates-issuing", "controller", undefined],
  ["ops=Update", "unknown", undefined],
  ["velero=Update", "unknown", undefined],
])("%s has the role %s", (owner, role, code) => {
  const snapshot = readSnapshot(sharedConfigMap(owner));
  const entry = "live" in snapshot.live ? snapshot.live.live.managedFields.at(-1) : undefined;
  expect(entry && getManagerRole(snapshot, entry)).toBe(role);
  expect(checkSnapshot(snapshot).map((finding) => finding.code)).toEqual(code === undefined ? [] : [code]);
});

test.each([
  ["ops=Update", { "op*": "deployer" }, ["left-behind"]],
  ["ops=Update", { ops: "hand" }, ["edited-by-hand"]],
  ["helm", { helm: "controller" }, []],
  ["old-name", { "old-*": "deployer", "old-name": "unknown" }, []],
] as const)("the user corrects the role of %s to %j", (owner, roles, codes) =>
  expect(check(sharedConfigMap(owner), { names: { aliases: {}, us: [], roles } }).map(({ code }) => code)).toEqual(
    codes,
  ),
);

test.each(["team-b", "kubectl", "Terraform", "helm"])(
  "two teams with the same labels share a ConfigMap quietly: %s",
  (other) =>
    expect(
      check(`
//- manifest
kind: ConfigMap
metadata: { name: web, namespace: shop, labels: { app: web, tier: front } }
data:
  a: x
//- live
metadata:
  name: web
  namespace: shop
  labels:
    app: web      # @ci @${other}
    tier: front   # @ci @${other}
data:
  a: x   # @ci
  b: x   # @${other}
`),
    ).toEqual([]),
);

describe("one finding for an object and a former deployer", () => {
  const deployment = (comment = ""): string => `
//- manifest
kind: Deployment
metadata: { name: web, namespace: shop }${comment}
spec:
  paused: true
  template:
    spec:
      containers:
        - name: web
          image: web:1
//- live context=prod
metadata:
  name: web
  namespace: shop
  labels:
    tier: front          # @helm
  finalizers:
    - example.org/hold   # @helm
spec:
  paused: true           # @ci @helm
  replicas: 6            # @helm
  template:
    spec:
      containers:
        - name: web      # .@ci .@helm @ci @helm
          image: web:1   # @ci @helm
          env:
            - name: A    # .@helm @helm
`;
  const listFields = (findings: readonly Finding[]): readonly string[] =>
    findings.flatMap(({ fields = [] }) => fields.map((path) => printPath(path)));

  test("lists all fields, and its command leaves out the replicas and the finalizer", () => {
    const [finding, ...others] = check(deployment());
    expect([finding?.fields?.length, others]).toEqual([4, []]);
    expect(finding?.advice).toContain("the next apply then deletes labels.tier and env[A].");
    expect(finding?.advice).toContain("Removing replicas would cut replicas from 6 to 1");
    expect(finding?.command?.preview?.filter((sentence) => sentence.includes(' with "helm"'))).toHaveLength(2);
    expect(finding?.contested?.offers.find(({ intent }) => intent === "take-over")?.title).toMatchSnapshot();
  });

  test("an ignore for one place leaves the others", () => {
    const withoutMetadata = ['.spec.template.spec.containers[name="web"].env[name="A"]', ".spec.replicas"];
    expect(listFields(check(deployment(" # field-ownership-ignore: left-behind wanted")))).toEqual(withoutMetadata);
    expect(listFields(check(deployment(), { ignores: [{ code: "left-behind", field: ".metadata.labels" }] }))).toEqual(
      withoutMetadata,
    );
  });

  test("a field that a second former deployer holds too is retired with both", () => {
    const [finding] = check(sharedConfigMap("helm @Terraform"));
    expect(finding?.advice).toMatch(
      /^If Helm and Terraform no longer deploy this, take over their fields: the next apply then deletes data\.old/,
    );
  });

  test("a field that kubectl would delete is not called deleted while Helm holds it too", () => {
    const source = sharedConfigMap("helm @kubectl-client-side-apply=Update").replace(
      "//- live context=prod\n",
      `$&metadata:\n  name: web\n  namespace: shop\n  annotations:\n    kubectl.kubernetes.io/last-applied-configuration: '{"data":{"old":"x"}}'   # @kubectl-client-side-apply=Update\n`,
    );
    expect(check(source).map(({ verdict }) => verdict)).toEqual(["keeps"]);
  });

  test("a stale object gets no finding and no command", () =>
    expect(check(sharedConfigMap("helm").replace("context=prod", "state=stale"))).toEqual([]));
});

describe("a field that was set by hand, and that the file lacks", () => {
  const suspended = (options: string): string => `
//- manifest ${options}
kind: CronJob
spec:
  schedule: "0 3 * * *"
//- live context=prod
spec:
  schedule: "0 3 * * *"   # @ci
  suspend: true           # @kubectl-patch=Update
`;

  test("is undone by writing its default, if the apply overwrites", () =>
    expect(check(suspended("force=on"))).toMatchObject([
      { advice: expect.stringContaining("write suspend: false into the file") },
    ]));

  test("is handed to the applier by a command, if that default would conflict", () =>
    expect(check(suspended("force=off"))[0]?.command?.line).toContain(
      '{"f:spec":{"f:schedule":{},"f:suspend":{}}},"manager":"ci"',
    ));

  test("is kept with the map that the file lacks, and without the others' keys in it", () =>
    checkResolution(
      `
//- manifest
kind: ConfigMap
metadata:
  name: web
  namespace: shop
//- live
metadata:
  name: web
  namespace: shop
  annotations:
    a: x        # @kubectl-annotate=Update
    b: x        # @kubectl-annotate=Update
    theirs: x   # @some-operator=Update
`,
      "take-theirs",
      "kind: ConfigMap\nmetadata:\n  name: web\n  namespace: shop\n  annotations:\n    a: x\n    b: x\n",
    ));
});
