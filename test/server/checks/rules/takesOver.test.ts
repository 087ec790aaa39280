import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { checkDiagnostics } from "../../../support/check.ts";
import { readFixture } from "../../../support/fixture.ts";
import { readMenuIds } from "../../../support/resolutions.ts";

describe("taken by force", () => {
  test("from the HPA, which will write it again", () =>
    checkDiagnostics(`
//- manifest manager=kustomize-controller force=on
kind: Deployment
spec:
  replicas: 3
  ^^^^^^^^ warning takes-over 💡 Each apply will cut replicas from 5 to 3 until the HPA raises it again. Remove the line to leave it to the HPA
//- live age=3h
spec:
  replicas: 5        # @kube-controller-manager=Update/scale
`));

  test.each([
    ["kubectl-edit=Update", "undo kubectl edit: mode slow → fast"],
    ["cert-manager-cainjector=Update", "what cert-manager set"],
    ["other", 'what "other" set'],
    ["argocd-controller", "what Argo CD keeps setting"],
    ["tuner=Update", 'what "tuner" set'],
  ])("from %s", (owner, words) =>
    checkDiagnostics(`
//- manifest force=on
kind: ConfigMap
data:
  mode: fast
  ^^^^ warning takes-over 💡 ${words}
//- live
data:
  mode: slow       # @${owner}
`),
  );

  test("an atomic list that loses nothing", () =>
    checkDiagnostics(`
//- manifest force=on
kind: NetworkPolicy
spec:
  policyTypes: [Ingress, Egress]
  ^^^^^^^^^^^ warning takes-over 💡 Apply will undo kubectl edit
//- live
spec:
  policyTypes:     # @kubectl-edit=Update
    - Ingress
`));

  test("is uncertain without a schema", () => {
    const [finding] = readFixture(`
//- manifest force=on
apiVersion: example.dev/v1
kind: Widget
spec:
  size: 3
//- live
spec:
  size: 5          # @tuner=Update
`).snapshots.flatMap(checkSnapshot);
    expect(finding).toMatchObject({ code: "takes-over", certainty: { kind: "serverDecides" } });
  });
});

test.each([
  ['{"app":"web","tier":"one"}', ["takes-over"]],
  ['{"app":"web"}', []],
])("a key that only the file's map has is an overwrite if it was applied before: %s", (selector, codes) => {
  const { snapshots } = readFixture(`
//- manifest with=client-side
kind: Service
spec:
  selector: {app: web, tier: one}
//- live
metadata:
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"spec":{"selector":${selector}}}'   # @ci=Update
spec:
  selector: {app: web}   # @router=Update
`);
  expect(snapshots.flatMap(checkSnapshot).flatMap(({ code, managers }) => (managers.length > 0 ? code : []))).toEqual(
    codes,
  );
});

test("leaving the field is offered but not preferred", async () => {
  const offered = (owner: string): Promise<readonly string[]> =>
    readMenuIds(`
//- manifest force=on
kind: ConfigMap
data:
  mode: fast
  other: x
//- live
data:
  mode: slow       # @${owner}
`);
  expect(await offered("tuner=Update")).toEqual(expect.arrayContaining(["take-theirs", "leave"]));
  expect(await offered("kubectl-edit=Update")).toEqual(expect.arrayContaining(["take-theirs", "leave"]));
});

test.each(["client-side", "helm3"])("%s overwrites without a conflict", (way) =>
  checkDiagnostics(`
//- manifest with=${way}
kind: ConfigMap
data:
  mode: fast
  ^^^^ warning takes-over 💡 Apply will overwrite what "a" set: mode slow → fast
//- live
data:
  mode: slow       # @a
`),
);

describe("an autoscaler, client-side", () => {
  const fixture = (options: string, message: string, sent: string): string => `
//- manifest ${options}
kind: Deployment
spec:
  paused: true
  replicas: 3
  ^^^^^^^^ warning takes-over ${message}
//- live
metadata:
  name: web
  namespace: shop
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '{"spec":{"paused":true${sent}}}'   # @ci=Update
spec:
  paused: true       # @ci=Update
  replicas: 5        # @kube-controller-manager=Update/scale
`;
  const cut = "Each apply will cut replicas from 5 to 3 until the HPA raises it again";

  test("replicas in last-applied: the advice is to edit that first", () =>
    checkDiagnostics(
      fixture(
        "with=client-side",
        `💡 ${cut}. Remove the line, but first make kubectl forget that it set this field`,
        ',"replicas":3',
      ),
    ));
  test("replicas not in last-applied: the line is the user's edit, and can be removed", () =>
    checkDiagnostics(
      fixture("with=client-side", `💡 ${cut}. To leave it to the HPA, remove the line (drops your edit)`, ""),
    ));
  test("Helm 3: the advice warns of one reset to the default", () =>
    checkDiagnostics(
      fixture("with=helm3", `💡 ${cut}. To leave it to the HPA, remove the line, after one reset to the default`, ""),
    ));
});

describe("no finding", () => {
  test.each([
    ["equal values", "fast", "", "  mode: fast   # @a"],
    ["the applier's own value", "fast", "", "  mode: slow   # @ci"],
    ["an unowned value", "fast", "", "  mode: slow"],
    ["a placeholder whose value it shares", "<MODE>", "", "  mode: slow   # @a @ci"],
  ])("%s", (_, value, options, live) =>
    checkDiagnostics(`
//- manifest force=on ${options}
kind: ConfigMap
data:
  mode: ${value}
//- live
data:
${live}
  b: x             # @b
`),
  );

  test.each(["absent", "denied", "unreachable", "slow", "stale", "ownersUnknown"])("the live object is %s", (state) =>
    checkDiagnostics(`
//- manifest force=on
kind: ConfigMap
data:
  mode: fast
//- live state=${state}
data:
  mode: slow
`),
  );

  test("the applier is undecided", () =>
    checkDiagnostics(`
//- manifest manager=auto force=on
kind: ConfigMap
^^^^ information who-applies 💡
data:
  mode: fast
  ^^^^ warning apply-conflict 💡
//- live
data:
  mode: slow       # @kubectl-edit=Update
`));

  test("text that does not parse", () =>
    checkDiagnostics(`
//- manifest force=on
kind: ConfigMap
data: {
  mode: fast
//- live
data:
  mode: slow       # @a
`));
});

describe("the generators of an ApplicationSet, to which its controller has added empty templates", () => {
  const header = "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet";
  const sent = (folder: string): string => `[{git: {directories: [{path: ${folder}}]}}]`;
  const lastApplied = JSON.stringify({
    apiVersion: "argoproj.io/v1alpha1",
    kind: "ApplicationSet",
    metadata: { name: "web", namespace: "shop" },
    spec: { generators: [{ git: { directories: [{ path: "apps" }] } }] },
  });
  const against = (folder: string, liveFolder: string, mark = ""): void =>
    checkDiagnostics(`
//- manifest with=client-side
${header}
spec:
  generators: ${sent(folder)}${mark}
//- live
metadata:
  name: web
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '${lastApplied}'
spec:
  generators: [{git: {directories: [{path: ${liveFolder}}], template: {metadata: {}, spec: {destination: {}, project: ""}}}}] # @argocd-applicationset-controller=Update
`);

  test("are not overwritten if the file is the same", () => against("apps", "apps"));
  test("are not overwritten by an edit of the file", () => against("services", "apps"));
  test("are overwritten if they were edited in the cluster", () =>
    against("apps", "services", "\n  ^^^^^^^^^^ warning replaces-list 💡"));
});

test.each([
  ["lists", "until Flux lowers it again"],
  ["unknown", "If Kustomization apps still applies this object, it will undo that"],
] as const)("Flux is said to write again only as far as that is known: presence %s", (presence, words) => {
  const { snapshots } = readFixture(`
//- manifest force=on
kind: Deployment
spec:
  replicas: 3
//- live
spec:
  replicas: 2        # @kustomize-controller
`);
  const otherUnits = [{ name: "Kustomization apps", managers: ["kustomize-controller"], presence, retirementStep: "" }];
  const findings = snapshots.flatMap((snapshot) => checkSnapshot({ ...snapshot, otherUnits }));
  expect(findings.find(({ code }) => code === "takes-over")?.message).toContain(words);
});
