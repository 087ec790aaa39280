/** Resolutions of permissions, traffic rules and admission rules never allow more than one of the two sides did. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { findDisputeOfField } from "../../../../server/checks/resolutions/dispute.ts";
import { listProposals } from "../../../../server/checks/resolutions/proposals.ts";
import { recommendIntent } from "../../../../server/checks/resolutions/recommendation.ts";
import { listConsequences } from "../../../../server/checks/rules/consequences/consequences.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { withReleasedManifest } from "../../../../shared/ownership/model/releaseState.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { readFixture } from "../../../support/fixture.ts";

/** Places a value in an object's text. */
type Place = (value: string) => string;

function placeIn(apiVersion: string, kind: string, key: string): Place {
  return (value) => `apiVersion: ${apiVersion}\nkind: ${kind}\n${key}: ${value}`;
}

const rbac = "rbac.authorization.k8s.io/v1";
const roleRules = placeIn(rbac, "Role", "rules");
const policyRules = placeIn("networking.k8s.io/v1", "NetworkPolicy", "spec:\n  ingress");
const webhookField = (key: string): Place =>
  placeIn("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", `webhooks:\n- name: a.test\n  ${key}`);

function readSnapshot(place: Place, mine: string, theirs: string) {
  const definition =
    "//- definition\ntype: object\nproperties: {spec: {type: object, x-kubernetes-preserve-unknown-fields: true}}\n";
  const schema = /\b(?:gateway|kyverno|istio|example)\./.test(place("")) ? definition : "";
  return (
    readFixture(`//- manifest manager=ci\n${place(mine)}\n//- live\n${place(theirs)}\n${schema}`).snapshots[0] ??
    expect.unreachable()
  );
}

/** Undefined if the apply has no conflict. */
function resolve(place: Place, base: string, mine: string, theirs: string, owner = "@kubectl-edit=Update") {
  const written = readSnapshot(place, mine, `${theirs} # ${owner}`);
  const snapshot = withReleasedManifest(written, "contains", fromPlainJson(parse(place(base))));
  const [conflict] = predict(snapshot).conflicts;
  const dispute = conflict && findDisputeOfField(snapshot, conflict.path);
  if (dispute === undefined) return undefined;
  const merged = listProposals(dispute, "merge")[0]?.writes?.[0]?.value;
  return {
    merged: merged === undefined ? undefined : (JSON.parse(printJson(merged)) as unknown),
    recommended: recommendIntent(dispute, (intent) => listProposals(dispute, intent).length > 0),
  };
}

const namedItems = (names: string): string => `[${[...names].map((name) => `{name: ${name}}`)}]`;
const labels = (keys: string): string => `{${[...keys].map((key) => `${key}: x`)}}`;
const selector = (keys: string): string => `{matchLabels: ${labels(keys)}}`;
const secretRule = (names: string): string =>
  `[{apiGroups: [""], resources: [secrets], resourceNames: [${[...names]}], verbs: [get]}]`;
const peerRule = (apps: string): string =>
  `[{from: [${[...apps].map((app) => `{podSelector: {matchLabels: {app: ${app}}}}`)}], ports: [{port: 80}]}]`;

const accessFields: readonly (readonly [string, Place, (items: string) => string])[] = [
  ["a role's names", roleRules, secretRule],
  ["a binding's subjects", placeIn(rbac, "RoleBinding", "subjects"), namedItems],
  ["a network policy's peers", policyRules, peerRule],
  ["a network policy's pods", placeIn("networking.k8s.io/v1", "NetworkPolicy", "spec:\n  podSelector"), selector],
  [
    "an Ingress's hosts",
    placeIn("networking.k8s.io/v1", "Ingress", "spec:\n  rules"),
    (hosts) => `[${[...hosts].map((host) => `{host: ${host}}`)}]`,
  ],
  ["a route's rules", placeIn("gateway.networking.k8s.io/v1", "HTTPRoute", "spec:\n  rules"), namedItems],
  ["a policy engine's rules", placeIn("kyverno.io/v1", "ClusterPolicy", "spec:\n  rules"), namedItems],
  ["a webhook's namespaces", webhookField("namespaceSelector"), selector],
  ["a Service's selector", placeIn("v1", "Service", "spec:\n  selector"), labels],
  [
    "a selector deep in an unknown kind",
    placeIn("example.test/v1", "Backup", "spec:\n  jobs"),
    (keys) => `[{name: daily, source: {podSelector: ${selector(keys)}}}]`,
  ],
];

describe.each(accessFields)("%s", (_, place, print) => {
  test("a merge is offered, and not recommended", () => {
    const resolved = resolve(place, print("a"), print("ab"), print("ac"));
    expect(resolved).toEqual({ merged: expect.anything(), recommended: undefined });
  });

  test("nothing is merged or recommended if each side removed one of two items", () => {
    expect(resolve(place, print("ab"), print("a"), print("b"))).toEqual({ merged: undefined, recommended: undefined });
  });
});

test("another list is still merged by recommendation, but never to an empty one", () => {
  const place = placeIn("example.test/v1", "Backup", "spec:\n  jobs");
  expect(resolve(place, namedItems("a"), namedItems("ab"), namedItems("ac"))?.recommended).toBe("merge");
  expect(resolve(place, namedItems("ab"), namedItems("a"), namedItems("b"))).toEqual({});
});

test("a rule does not lose all its keys because each side removed one", () => {
  const from = "from: [{podSelector: {}}]";
  const ports = "ports: [{port: 80}]";
  expect(resolve(policyRules, `[{${from}, ${ports}}]`, `[{${from}}]`, `[{${ports}}]`)?.merged).not.toEqual([{}]);
});

test("one side's new verb is not granted on the other side's new name", () => {
  const mine = secretRule("a").replace("get", "get, delete");
  expect(resolve(roleRules, secretRule("a"), mine, secretRule("ab"))).toEqual({});
});

test("a rule without a name is paired whatever the order of its keys", () => {
  const theirs = `[{ports: [{port: 80, protocol: TCP}, {port: 81, protocol: TCP}], from: ${JSON.stringify(parse(peerRule("ab"))[0].from)}}]`;
  expect(resolve(policyRules, peerRule("ab"), peerRule("a"), theirs)?.merged).toMatchObject([
    { from: [{ podSelector: { matchLabels: { app: "a" } } }], ports: [{ port: 80 }, { port: 81 }] },
  ]);
});

test("a controller's rules are not recommended, whether they allow less or more", () => {
  const unrestricted = '[{apiGroups: [""], resources: [secrets], verbs: [get]}]';
  const recommend = (theirs: string) =>
    resolve(roleRules, secretRule("ab"), secretRule("ab"), theirs, "@access-controller=Update")?.recommended;
  expect(recommend(secretRule("a"))).toBeUndefined();
  expect(recommend(unrestricted)).toBeUndefined();
});

test("a policy's setting is not removed from the file by recommendation", () => {
  const place = placeIn("security.istio.io/v1", "PeerAuthentication", "spec:\n  mtls:\n    mode");
  expect(resolve(place, "STRICT", "STRICT", "PERMISSIVE", "@mesh-operator=Update")).toEqual({});
});

describe("the preview", () => {
  const listWarnings = (place: Place, before: string, after: string): readonly string[] => {
    const snapshot = readSnapshot(place, after, before);
    const texts = listConsequences(snapshot, snapshot.object.value).map(({ text }) => text);
    return texts.filter((text) => text.startsWith("widens access"));
  };

  test.each([
    [roleRules, secretRule("a"), secretRule(""), "without resourceNames, a rule covers every name"],
    [
      policyRules,
      peerRule("a"),
      peerRule("a").replace(", ports: [{port: 80}]", ""),
      "without ports, a rule covers every port",
    ],
    [policyRules, peerRule("a"), "[{}]", "an empty item of ingress matches everything"],
    [webhookField("objectSelector"), selector("ab"), selector("a"), "without b, objectSelector selects more"],
    [webhookField("objectSelector"), selector("a"), "{}", "an empty objectSelector selects everything"],
  ])("says that a removal widens access: %#", (place, before, after, reason) => {
    expect(listWarnings(place, before, after)).toContain(`widens access: ${reason}`);
  });

  test("does not say so if access narrows", () => {
    expect(listWarnings(roleRules, secretRule("ab"), secretRule("a"))).toEqual([]);
    expect(listWarnings(roleRules, secretRule("a"), "[]")).toEqual([]);
    expect(listWarnings(policyRules, peerRule("ab"), peerRule("a"))).toEqual([]);
  });
});

type Rule = Readonly<Record<string, readonly unknown[]>>;

/** The values that each field of a rule may list. `optional` fields allow everything if they are empty or absent. */
const ruleModels = [
  {
    name: "a role",
    place: roleRules,
    values: {
      apiGroups: ["", "apps"],
      resources: ["pods", "secrets"],
      resourceNames: ["a", "b"],
      verbs: ["get", "delete"],
    },
    optional: ["resourceNames"],
  },
  {
    name: "a network policy",
    place: policyRules,
    values: {
      from: ["web", "intern", "backup"].map((app) => ({ podSelector: { matchLabels: { app } } })),
      ports: [80, 81, 82].map((port) => ({ port, protocol: "TCP" })),
    },
    optional: ["from", "ports"],
  },
];

test.each(ruleModels)(
  "no merge of $name allows what neither side allowed, or one revoked",
  async ({ place, values, optional }) => {
    const fields: readonly (readonly [string, readonly unknown[]])[] = Object.entries(values);
    const requests = fields.reduce<readonly Record<string, unknown>[]>(
      (partial, [key, choices]) =>
        partial.flatMap((request) => [...choices, "other"].map((choice) => ({ ...request, [key]: choice }))),
      [{}],
    );
    const allows = (rules: readonly Rule[], request: Record<string, unknown>): boolean =>
      rules.some((rule) =>
        fields.every(([key]) =>
          rule[key]?.length
            ? rule[key].some((value) => JSON.stringify(value) === JSON.stringify(request[key]))
            : optional.includes(key),
        ),
      );
    const rule = fc.record<Rule>(
      Object.fromEntries(
        fields.map(([key, choices]) => [key, fc.subarray([...choices], { minLength: optional.includes(key) ? 0 : 1 })]),
      ),
    );
    const edit = fc.record({
      index: fc.nat(2),
      key: fc.constantFrom("all", ...fields.map(([key]) => key)),
      source: rule,
    });
    const applyEdits = (
      base: readonly Rule[],
      edits: readonly { index: number; key: string; source: Rule }[],
    ): readonly Rule[] =>
      edits.reduce((rules, { index, key, source }) => {
        const old = rules[index];
        return rules.toSpliced(
          index,
          1,
          old === undefined || key === "all" ? source : { ...old, [key]: source[key] ?? [] },
        );
      }, base);
    const print = (rules: readonly Rule[], order: 1 | -1): string =>
      JSON.stringify(
        rules.map((one) =>
          Object.fromEntries(
            Object.entries(one)
              .filter(([, list]) => list.length > 0)
              .sort(([a], [b]) => order * a.localeCompare(b)),
          ),
        ),
      );
    const edits = fc.array(edit, { minLength: 1, maxLength: 2 });
    let mergeCount = 0;
    await fc.assert(
      fc.property(fc.array(rule, { minLength: 1, maxLength: 2 }), edits, edits, (base, myEdits, theirEdits) => {
        const mine = applyEdits(base, myEdits);
        const theirs = applyEdits(base, theirEdits);
        const resolved = resolve(place, print(base, 1), print(mine, 1), print(theirs, -1));
        expect(resolved?.recommended).not.toBe("merge");
        if (resolved?.merged === undefined) return;
        mergeCount++;
        for (const request of requests.filter((candidate) => allows(resolved.merged as Rule[], candidate))) {
          const sideCount = [mine, theirs].filter((side) => allows(side, request)).length;
          expect(sideCount).toBeGreaterThanOrEqual(allows(base, request) ? 2 : 1);
        }
      }),
      { numRuns: 400 },
    );
    expect(mergeCount).toBeGreaterThan(20);
  },
);
