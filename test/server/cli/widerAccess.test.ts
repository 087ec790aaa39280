/** No command, recommendation or single click takes a choice that may allow more, whoever wrote the wider value. */
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { checkSnapshot } from "../../../server/checks/resolutions/checkSnapshot.ts";
import { findDisputeOfField } from "../../../server/checks/resolutions/dispute.ts";
import { describeContestedField } from "../../../server/checks/resolutions/offers.ts";
import { recommendIntent } from "../../../server/checks/resolutions/recommendation.ts";
import { startsTickedInReview } from "../../../server/checks/resolutions/unasked.ts";
import { mayWidenAccess } from "../../../server/checks/resolutions/widerAccess.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { withReleasedManifest } from "../../../shared/ownership/model/releaseState.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { readFixture } from "../../support/fixture.ts";
import { setUp } from "../../support/resolve.ts";

type Place = (value: string) => string;

const rbac = "apiVersion: rbac.authorization.k8s.io/v1\nkind:";
const inPod = (line: string): string => `apiVersion: apps/v1
kind: Deployment
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: app
        image: app:1
${line}
`;
const subject = (name: string): string => `{apiGroup: rbac.authorization.k8s.io, kind: User, name: ${name}}`;
const peer = (cidr: string): string => `[{from: [{ipBlock: {cidr: ${cidr}}}]}]`;
const binding: Place = (value) =>
  `${rbac} RoleBinding\nroleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}\nsubjects: ${value}\n`;
const policy: Place = (value) =>
  `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec:\n  podSelector: {}\n  ingress: ${value}\n`;
const capabilities =
  (key: string): Place =>
  (value) =>
    inPod(`        securityContext:\n          capabilities:\n            ${key}: ${value}`);

/** Each has a place, the narrow value and the wide one. */
const grants: readonly (readonly [string, Place, string, string])[] = [
  ["a binding's subject", binding, `[${subject("ada")}]`, `[${subject("ada")}, ${subject("contractor")}]`],
  [
    "a role's verb",
    (value) => `${rbac} Role\nrules: ${value}\n`,
    '[{apiGroups: [""], resources: [pods], verbs: [get]}]',
    '[{apiGroups: [""], resources: [pods], verbs: [get, delete]}]',
  ],
  ["a network policy's rule", policy, peer("10.0.0.0/8"), `${peer("10.0.0.0/8").slice(0, -1)}, {}]`],
  [
    "an allowed address",
    (value) =>
      `apiVersion: v1\nkind: Service\nspec:\n  type: LoadBalancer\n  ports: [{port: 80}]\n  loadBalancerSourceRanges: ${value}\n`,
    "[10.0.0.0/8]",
    "[10.0.0.0/8, 0.0.0.0/0]",
  ],
  ["an added capability", capabilities("add"), "[CHOWN]", "[CHOWN, SYS_ADMIN]"],
  ["a dropped capability", capabilities("drop"), "[CHOWN, NET_RAW]", "[CHOWN]"],
  [
    "a privileged container",
    (value) => inPod(`        securityContext:\n          privileged: ${value}`),
    "false",
    "true",
  ],
  ["root", (value) => inPod(`      securityContext:\n        runAsNonRoot: ${value}`), "true", "false"],
  ["the host's network", (value) => inPod(`      hostNetwork: ${value}`), "false", "true"],
];

const writers = ["OpenAPI-Generator=Update", "access-operator", "kubectl-edit=Update", "argocd-controller"];

function findDispute(place: Place, base: string, mine: string, theirs: string, writer: string) {
  const fixture = readFixture(`//- manifest manager=ci\n${place(mine)}//- live\n${place(`${theirs} # @${writer}`)}`);
  const snapshot = withReleasedManifest(
    fixture.snapshots[0] ?? expect.unreachable(),
    "contains",
    fromPlainJson(parse(place(base))),
  );
  const [conflict = expect.unreachable()] = predict(snapshot).conflicts;
  return findDisputeOfField(snapshot, conflict.path) ?? expect.unreachable();
}

describe.each(grants)("%s", (_, place, narrow, wide) => {
  test.each(writers)("that %s wrote is neither recommended nor ticked, and opens the review", (writer) => {
    const dispute = findDispute(place, narrow, narrow, wide, writer);
    expect(recommendIntent(dispute, (intent) => intent !== "keep-mine" && intent !== "take-over")).toBeUndefined();
    expect(startsTickedInReview(dispute)).toBe(false);
    const offers = describeContestedField(dispute, undefined, {})?.offers ?? [];
    expect(offers.find(({ intent }) => intent === "take-theirs")?.needsReview).toBe(true);
    expect(offers.filter(({ needsReview }) => !needsReview)).toEqual([]);
    expect(mayWidenAccess(dispute, "keep-mine")).toBe(false);
  });

  test("that the user wrote is not forced by recommendation", () => {
    const dispute = findDispute(place, narrow, wide, narrow, "access-operator");
    expect(recommendIntent(dispute, () => true)).toBeUndefined();
    expect(checkSnapshot(dispute.snapshot).filter(({ isForceHarmless }) => isForceHarmless)).toEqual([]);
  });

  test("that the user took back is still forced by recommendation", () => {
    expect(recommendIntent(findDispute(place, wide, narrow, wide, "access-operator"), () => true)).toBe("keep-mine");
  });

  test.each(["resolve --yes", "fix", "fix --unowned", "fix --keep-live"])("is not written by %s", async (command) => {
    for (const writer of ["OpenAPI-Generator=Update", "kubectl-edit=Update"]) {
      const { run, read, text } = setUp(place(narrow), place(`${wide} # @${writer}`));
      await run(`${command} --write`);
      expect(read()).toBe(text);
    }
  });
});

test.each([
  ["nginx.ingress.kubernetes.io/whitelist-source-range", true],
  ["alb.ingress.kubernetes.io/inbound-cidrs", true],
  ["example.com/note", false],
])("the annotation %s counts: %s", (key, counts) => {
  const place: Place = (value) => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  annotations:\n    ${key}: ${value}\n`;
  const dispute = findDispute(place, "10.0.0.0/8", "10.0.0.0/8", "0.0.0.0/0", "kubectl-edit=Update");
  expect(mayWidenAccess(dispute, "take-theirs")).toBe(counts);
});

test("a grant is still written if the user names it, and the choice says what it does", async () => {
  const wide = binding(`[${subject("ada")}, ${subject("contractor")}] # @kubectl-edit=Update`);
  const { run, read } = setUp(binding(`[${subject("ada")}]`), wide);
  expect((await run("resolve")).stdout).toContain("may allow more access");
  expect((await run("fix --keep-live")).stderr).toContain("that may allow more access. To keep it all the same, pass");
  await run("fix --keep-live subjects --write");
  expect(read()).toContain("contractor");
});
