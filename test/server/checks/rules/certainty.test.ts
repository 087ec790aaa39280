/**
 * Which rules still report when less is known. Each rule's documented example is put into every situation of the table,
 * and only the codes listed for that situation may be reported. A new rule is covered automatically, and must stay
 * silent unless its code is listed.
 */
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { rules } from "../../../../server/checks/rules/rules.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { parseDocument } from "../../../../shared/manifest/parseDocument.ts";
import type { Finding } from "../../../../shared/ownership/model/finding.ts";
import type { LiveLookupResult, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { deducedType } from "../../../../shared/schema/deduced.ts";
import { type Fixture, readFixture, withFixtureDefaults } from "../../../support/fixture.ts";
import { applier } from "../../../support/snapshots.ts";

const folder = path.resolve(import.meta.dirname, "../../../data/rules");

/**
 * Rules about how the manifest is sent: they need the applier, and the second also needs to know whether it was sent
 * that way before.
 */
const ofWay = ["annotation-too-large"];
const ofFirstSending = ["secret-in-annotation"];
/** Rules about the rest of the unit. */
const ofOthers = ["invalid-values", "unset-variable", "removes-object"];
/** Rules about the text and its schema. They need no live object. */
const ofText = [
  ...ofWay,
  ...ofOthers,
  "crd-list-type",
  "duplicate-item",
  "generate-name",
  "injected-placeholder",
  "missing-merge-key",
  "namespace-mismatch",
  "over-claimed",
  "same-object-twice",
  "server-set-field",
  "status-ignored",
  "text-after-document-end",
  "unknown-field",
  "wrong-type",
  "yaml-1.1-value",
  "yaml-duplicate-key",
  "yaml-problem",
];
/** Rules about the live object's values, regardless of their owners. */
const ofValues = [
  "being-deleted",
  "controlled-object",
  "null-value",
  "partial-key",
  "reinstalls-release",
  "stale-resource-version",
];
/** Rules about tracking labels and annotations. They need neither managedFields nor a schema. */
const ofTracking = ["release-ownership", "shared-object"];
/** Rules about the namespace or file of an absent object, and about the answer to its dry run. */
const ofPlace = ["server-warning", "namespace-missing", "namespace-terminating", "undeployed-file"];
/** Rules about a pod template. A workload that is absent, or is not looked up, counts as new. */
const ofNewPods = ["pod-security", "pod-resources"];

interface Situation {
  readonly title: string;
  /** Undefined if the situation does not apply to the snapshot. */
  readonly change: (snapshot: Snapshot) => Partial<Snapshot> | undefined;
  readonly speak: readonly string[];
  /** Rules whose findings must have the certainty `serverDecides`, with the reason. */
  readonly unsure?: readonly string[];
}

const situations: readonly Situation[] = [
  ...(["denied", "signedOut", "unreachable", "slow", "ownersNotTracked"] as const).map((state) => ({
    title: `the live object is ${state}`,
    change: () => ({ live: { state, source: cluster, message: "why" } }),
    speak: ofText,
  })),
  {
    title: "the live object is being read",
    change: () => ({ live: { state: "pending" } }),
    speak: ofText.filter((code) => code !== "crd-list-type"),
  },
  {
    title: "the workspace is not trusted",
    change: () => ({ live: { state: "untrusted", message: "why" } }),
    speak: ofText,
  },
  {
    title: "cluster access is off",
    change: () => ({ live: { state: "off", message: "why" } }),
    speak: [...ofText, ...ofNewPods, "undeployed-file"],
  },
  {
    title: "the live object is stale",
    change: ({ live }) =>
      live.state === "live" ? { live: { ...live, stale: { state: "unreachable", message: "why" } } } : undefined,
    speak: [...ofText, ...ofFirstSending],
  },
  {
    title: "there is no live object",
    change: () => ({ live: { state: "absent", source: cluster } }),
    speak: [
      ...ofText,
      ...ofFirstSending,
      ...ofPlace,
      ...ofNewPods,
      "invalid-field",
      "namespace-required",
      "null-value",
      "stays-out-of-sync",
    ],
  },
  {
    title: "a saved live object without its owners",
    change: ({ live }) => (live.state === "live" ? { live: { ...live, state: "ownersUnknown" } } : undefined),
    speak: [...ofText, ...ofValues, ...ofTracking, "first-apply", "random-value"],
    unsure: ["first-apply"],
  },
  {
    title: "the applier is unknown",
    change: () => ({ applier: { decided: false, ask: true, candidates: [], evidence: "why" } }),
    speak: [
      ...ofText.filter((code) => !ofWay.includes(code)),
      ...ofValues.filter((code) => code !== "null-value"),
      ...ofPlace,
      ...ofNewPods,
      "crd-ownership-change",
      "random-value",
      "unknown-kind",
      "unreadable-owners",
      "who-applies",
    ],
  },
  {
    title: "the applier is unknown, and the user is not asked",
    change: () => ({ applier: { decided: false, ask: false, candidates: [], evidence: "why" } }),
    speak: [
      ...ofText.filter((code) => !ofWay.includes(code)),
      ...ofValues.filter((code) => code !== "null-value"),
      ...[...ofPlace, ...ofNewPods, "random-value", "unknown-kind", "unreadable-owners"],
    ],
  },
  {
    title: "no schema of the kind is known",
    change: ({ kind }) => ({ kind: { ...kind, type: deducedType, schemaSource: "deduced", typeAt: () => undefined } }),
    speak: [
      ...ofOthers,
      ...ofTracking,
      "apply-fails",
      "deployer-option",
      "ignored-edit",
      "keeps-field",
      "random-value",
      "reinstalls-release",
      // For these kinds the text alone decides, or a table that lists them.
      ...[
        "crd-list-type",
        "generate-name",
        "immutable-field",
        "injected-placeholder",
        "same-object-twice",
        "server-set-field",
      ],
      ...["text-after-document-end", "write-only-field", "yaml-duplicate-key", "yaml-problem"],
      ...[
        "being-deleted",
        "controlled-object",
        "contested-field",
        "crd-ownership-change",
        "first-apply",
        "stale-resource-version",
        "unreadable-last-applied",
        "unreadable-owners",
        "who-applies",
        ...ofWay,
        ...ofFirstSending,
      ],
      ...[...ofPlace, "unknown-kind"],
      ...["apply-conflict", "self-conflict", "takes-over"],
    ],
    unsure: ["apply-conflict", "self-conflict", "takes-over"],
  },
  {
    title: "only the bundled schema is known",
    change: ({ kind }) => (kind.schemaSource === "server" ? { kind: { ...kind, schemaSource: "bundled" } } : {}),
    speak: rules.map(({ code }) => code),
    unsure: ["unknown-field"],
  },
];

const cluster = {
  from: "cluster",
  context: "prod",
  namespace: "shop",
  namespaceAssumed: false,
} as const satisfies Extract<LiveLookupResult, { state: "absent" }>["source"];

describe.each(rules.map(({ code }) => code))("%s", (code) => {
  const file = path.join(folder, `${code}.txt`);
  const source = existsSync(file) ? readFileSync(file, "utf8") : "//- manifest\n";
  const fixture = readFixture(source);
  const whole = fixture.snapshots.flatMap((snapshot) => checkSnapshot(snapshot));

  for (const { title, change, speak, unsure } of situations) {
    const changed = fixture.snapshots.flatMap((snapshot) => {
      const parts = change(snapshot);
      return parts === undefined ? [] : [{ ...snapshot, ...parts }];
    });
    if (changed.length === 0) continue;
    test(title, () => {
      const found = changed.flatMap((snapshot) => checkSnapshot(snapshot));
      expect(found.filter((finding) => !speak.includes(finding.code)).map((finding) => finding.code)).toEqual([]);
      if (speak.includes(code)) expect(found.map((finding) => finding.code)).toContain(code);
      for (const { code: said, certainty } of found) {
        if (unsure?.includes(said))
          expect(certainty).toEqual({ kind: "serverDecides", reason: expect.stringMatching(/\w/) });
      }
    });
  }

  test.each(["    half: [1,", "half", '  half: "', "<<<<<<< HEAD"])(
    "no findings while the document does not parse: %s",
    (half) => {
      const { kind, objects } = parseDocument(`${fixture.text.trimEnd()}\n${half}\n`);
      // Text after the document end marker is not read.
      if (!fixture.text.includes("\n...\n")) expect({ kind, objects }).toEqual({ kind: "broken", objects: [] });
      expect(parseDocument(`${half}\n${fixture.text}`)).toMatchObject({ kind: "broken", objects: [] });
    },
  );

  test("the same findings next to a document that does not parse", () => {
    const [first, second] = splitDocuments(`${fixture.text.trimEnd()}\n---\nhalf: [1,\n`).map(({ text }) =>
      parseDocument(text),
    );
    expect(second?.objects).toEqual([]);
    const found = fixture.snapshots.flatMap((snapshot, index) => {
      const object = first?.objects[index];
      return first === undefined || object === undefined ? [] : checkSnapshot({ ...snapshot, document: first, object });
    });
    expect(found.map(shown)).toEqual(whole.map(shown));
  });

  test.each(
    source
      .split(/^\/\/- after /m)
      .slice(1)
      .map((section) => afterFix(fixture, section)),
  )("the findings are gone after: $title", ({ snapshots }) => {
    const left = snapshots.flatMap((snapshot) => checkSnapshot(snapshot)).map(shown);
    expect(whole.map(shown).filter((finding) => left.includes(finding))).toEqual([]);
  });
});

function shown({ code, severity, path: field, message }: Finding): string {
  return `${severity} ${code} ${printPath(field)}: ${message}`;
}

/** The fixture with the text that a fix has made. */
function afterFix(
  fixture: Fixture,
  section: string,
): { readonly title: string; readonly snapshots: readonly Snapshot[] } {
  const [title = "", ...lines] = section.split(/^\/\/- /m)[0]?.split("\n") ?? [];
  const document = parseDocument(withFixtureDefaults(lines.join("\n")));
  const snapshots = fixture.snapshots.flatMap((snapshot, index) => {
    const object = document.objects[index];
    if (object === undefined) return [];
    const { manager } = object.directives;
    return [{ ...snapshot, document, object, applier: manager === undefined ? snapshot.applier : applier(manager) }];
  });
  return { title, snapshots };
}
