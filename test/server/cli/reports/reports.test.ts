import { describe, expect, test } from "vitest";
import { hidePlan } from "../../../../server/applyPlan/masking/public.ts";
import { assemblePlan } from "../../../../server/applyPlan/plan/fragment.ts";
import { estimatedRemovalsNote } from "../../../../server/applyPlan/plan/planFile.ts";
import type { ObjectFinding, PlanFinding } from "../../../../server/applyPlan/types/findings.ts";
import type { Plan } from "../../../../server/applyPlan/types/plan.ts";
import type { PlannedObject } from "../../../../server/applyPlan/types/plannedObject.ts";
import type { PlanRun } from "../../../../server/cli/model.ts";
import type { Layout } from "../../../../server/cli/plan/layout.ts";
import { printPlan } from "../../../../server/cli/plan/planReport.ts";
import { buildJsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { listStderrNotes } from "../../../../server/cli/reports/notes.ts";
import { createFilesUnit } from "../../../../server/desiredState/deployers/applyUnit.ts";
import { declaredByUser, knownFromEvidence } from "../../../../shared/ownership/model/confidence.ts";
import type { Applier, LiveLookupResult } from "../../../../shared/ownership/model/snapshot.ts";

const text = "# 😀\nspec: {replicas: 2}\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n";
const object = { apiVersion: "apps/v1", kind: "Deployment", namespace: "shop", name: "web" };
const decided: Applier = {
  decided: true,
  manager: "team-cd",
  with: "server-side",
  force: false,
  confidence: knownFromEvidence,
  evidence: "because it set 12 of this file's 13 fields in the cluster",
};
const undecided: Applier = {
  decided: false,
  ask: true,
  candidates: [
    { manager: "A", fields: 42 },
    { manager: "B", fields: 3 },
  ],
  evidence: "two managers",
};
const live: LiveLookupResult = {
  state: "live",
  live: { object: new Map(), managedFields: [], problems: [] },
  source: { from: "file", file: "live.yaml" },
  readAt: 0,
};

const conflict: ObjectFinding<PlanFinding> = {
  code: "apply-conflict",
  severity: "error",
  path: [
    { kind: "field", name: "spec" },
    { kind: "field", name: "replicas" },
  ],
  ordinal: 0,
  verdict: "note",
  detail: "held by kube-controller-manager",
  message: "held by kube-controller-manager",
  range: { start: 12, end: 20 },
  related: [{ message: "the anchor", file: "a.yaml", range: { start: 5, end: 9 } }],
  managers: [
    {
      manager: "kube-controller-manager",
      operation: "Update",
      apiVersion: "apps/v1",
      subresource: "scale",
      time: undefined,
    },
    { manager: "team-ui", operation: "Apply", apiVersion: "apps/v1", subresource: "", time: "2026-11-03T08:14:51Z" },
  ],
  certainty: { kind: "serverDecides", reason: "admission" },
  object,
  file: "a.yaml",
};
const hint: ObjectFinding<PlanFinding> = { ...conflict, code: "some-hint", severity: "hint" };

function open(reason: string): PlannedObject {
  return {
    ...report(undecided, live),
    verdict: "undecided",
    action: "notChecked",
    notChecked: { cause: "no-live-object", reason },
    notJudged: [reason],
  };
}

function report(applier: Applier, answer: LiveLookupResult, name = "web"): PlannedObject {
  return {
    object: { ...object, name },
    range: { start: 0, end: 9 },
    file: "a.yaml",
    action: "fail",
    findings: [],
    applier,
    live: answer,
    schemaSource: "bundled",
    verdict: "conflict",
    serverMessage: undefined,
    notJudged: [],
  };
}

const fine: PlannedObject = { ...report(decided, live), verdict: "unchanged", action: "unchanged" };

interface CheckedFile {
  name: string;
  findings: ObjectFinding<PlanFinding>[];
  objects: PlannedObject[];
  skipped: { range: { start: number; end: number }; reason: string; broken: boolean }[];
}

/** A run of one file; the findings belong to its first object. */
function createRun({
  name = "a.yaml",
  findings = [],
  objects = [report(decided, live)],
  skipped = [],
}: Partial<CheckedFile>): PlanRun {
  const fragment = {
    objects: objects.map((one, index) => (index === 0 ? { ...one, findings } : one)),
    leftOut: skipped.map((one) => ({ ...one, file: "a.yaml" })),
    texts: new Map([["a.yaml", text]]),
  };
  return {
    plans: [hidePlan(assemblePlan(createFilesUnit(["a.yaml"], "a.yaml"), [fragment]))],
    getFileName: () => name,
    fileCount: 1,
    isComplete: true,
  };
}

describe("the plan", () => {
  const print = (run: PlanRun, layout: Partial<Layout> = {}): string =>
    printPlan(run, "whole", undefined, { useColor: false, getFileName: run.getFileName, ...layout });

  test("prints a finding's message, place and excerpt, and the verdict, but no hints", () => {
    expect(print(createRun({ findings: [conflict, hint] }))).toMatchInlineSnapshot(`
      "✗ Deployment web: held by kube-controller-manager
          a.yaml:2
            1 | # 😀
          > 2 | spec: {replicas: 2}
              |        ^^^^^^^^
            3 | apiVersion: apps/v1
          the anchor
      i Deployment web: assumed to be applied server-side as team-cd (because it set 12 of this file's 13 fields in the cluster)

      The apply to shop (as saved) will fail: 1 error.
      "
    `);
  });

  test("prints the API server's multi-line message of a refusal that no finding explains", () => {
    const refused = { ...report(decided, live), serverMessage: "Apply failed:\n- .a\n- .b\u001b" };
    const answer = "Deployment shop/web: the apply will answer:\n    Apply failed:\n    - .a\n    - .b\ufffd\n";
    expect(print(createRun({ objects: [refused] }))).toContain(answer);
    const explained = createRun({ findings: [conflict], objects: [refused] });
    expect(print(explained)).not.toContain("will answer");
    expect(print(explained, { isVerbose: true })).toContain(answer);
  });

  test.each<[Partial<CheckedFile>, string]>([
    [{ objects: [fine] }, "Nothing changes: 1 object in shop (as saved).\n"],
    [{ objects: [] }, "Nothing was checked.\n"],
  ])("a run without a change is one line: %#", (parts, sum) => {
    expect(print(createRun(parts))).toBe(sum);
  });

  test("lists each reason for what was not checked once", () => {
    const run = createRun({ objects: [open("no context"), open("no schema"), open("no schema")] });
    expect(print(run)).toMatchInlineSnapshot(`
      "? Deployment web: not checked: no context
      ? Deployment web, web: not checked: no schema

      Not known whether the apply to shop (as saved) will succeed: 3 not checked.
      "
    `);
  });

  test("colours only when asked to", () => {
    const esc = "\u001b[";
    expect(print(createRun({ findings: [conflict] }), { useColor: true })).toContain(`${esc}31m^^^^^^^^`);
    expect(print(createRun({ findings: [conflict] }))).not.toContain(esc);
  });

  test("no control character of a message or file name reaches the terminal", () => {
    const evil = createRun({ name: "a\u001b.yaml", findings: [{ ...conflict, detail: "live value \u001b[2J" }] });
    expect(print(evil)).not.toContain("\u001b");
  });
});

describe("jsonReport", () => {
  test("has all findings with 1-based lines and UTF-16 columns, all objects and a summary", () => {
    const refused = { ...report(decided, live), serverMessage: "Apply failed with 1 conflict: …" };
    const skipped = [{ range: { start: 0, end: 9 }, reason: "encrypted with SOPS", broken: false }];
    const file = createRun({
      findings: [conflict, hint],
      objects: [refused, report(undecided, { state: "pending" })],
      skipped,
    });
    const finding = {
      severity: "error",
      code: "apply-conflict",
      message: "held by kube-controller-manager",
      file: "a.yaml",
      range: { start: { line: 2, column: 8 }, end: { line: 2, column: 16 } },
      unit: "files:a.yaml",
      path: ".spec.replicas",
      object,
      managers: [
        { manager: "kube-controller-manager", operation: "Update", apiVersion: "apps/v1", subresource: "scale" },
        {
          manager: "team-ui",
          operation: "Apply",
          apiVersion: "apps/v1",
          subresource: "",
          time: "2026-11-03T08:14:51Z",
        },
      ],
      certainty: { kind: "serverDecides", reason: "admission" },
      dataLoss: false,
    };
    const as = { manager: "team-cd", with: "server-side", force: false, inferred: true, evidence: decided.evidence };
    expect(JSON.parse(JSON.stringify(buildJsonReport(file)))).toEqual({
      findings: [finding, { ...finding, severity: "hint", code: "some-hint" }],
      objects: [
        { object, file: "a.yaml", as, live: "live", verdict: "conflict", message: "Apply failed with 1 conflict: …" },
        {
          object,
          file: "a.yaml",
          as: { manager: null, with: null, force: null, inferred: true, evidence: "two managers" },
          live: "pending",
          verdict: "conflict",
          message: null,
        },
      ],
      leftOut: [{ file: "a.yaml", line: 1, reason: "encrypted with SOPS" }],
      units: [
        {
          id: "files:a.yaml",
          name: "a.yaml",
          tool: "kubectl",
          source: "files",
          file: "a.yaml",
          line: 1,
          objects: Array(2).fill({ object, action: "fail", file: "a.yaml", line: 1 }),
          notChecked: [],
          summary: { fail: 2, create: 0, update: 0, replace: 0, delete: 0, unchanged: 0, notChecked: 0, outOfScope: 0 },
        },
      ],
      summary: { files: 1, objects: 2, compared: 1, notJudged: 0, errors: 1, warnings: 0, information: 0, hints: 1 },
    });
  });
});

describe("notes", () => {
  const cluster = { from: "cluster", context: "prod", namespace: "shop", namespaceAssumed: false } as const;
  test.each<[string, Partial<CheckedFile>, string[]]>([
    [
      "an inferred manager once, with its evidence",
      { objects: [report(decided, live), report(decided, live, "api"), report(decided, live, "db")] },
      [
        "applies server-side as team-cd: Deployment shop/web and 2 more (because it set 12 of this file's 13 fields in the cluster)",
      ],
    ],
    [
      "a manager that forces",
      { objects: [report({ ...decided, force: true }, live)] },
      [
        "applies server-side as team-cd, with force: Deployment shop/web (because it set 12 of this file's 13 fields in the cluster)",
      ],
    ],
    ["nothing for a configured manager", { objects: [report({ ...decided, confidence: declaredByUser }, live)] }, []],
    ["no manager for an absent object", { objects: [report(decided, { state: "absent", source: cluster })] }, []],
    [
      "a request to name an unknown manager",
      { objects: [report(undecided, live)] },
      [
        'not checked: Deployment shop/web; name the tool that applies it with --field-manager=NAME ("A" set 42 fields of it)',
      ],
    ],
    [
      "a live object that may be unrelated",
      { objects: [report({ ...undecided, ask: false, evidence: "live holds 2 of 13 fields" }, live)] },
      ["not checked: Deployment shop/web; live holds 2 of 13 fields"],
    ],
    [
      "a failed request once",
      {
        objects: [
          report(decided, { state: "unreachable", source: cluster, message: "prod: connection refused" }),
          report(decided, { state: "unreachable", source: cluster, message: "prod: connection refused" }, "api"),
        ],
      },
      ["not checked: Deployment shop/web and 1 more; prod: connection refused"],
    ],
    [
      "an object missing from the saved objects",
      { objects: [report(decided, { state: "off", message: "setting so and so" })] },
      ["not checked: Deployment shop/web; it is not in the dump live"],
    ],
    [
      "unknown owners",
      { objects: [report(decided, { ...live, state: "ownersUnknown" })] },
      [expect.stringContaining("If that adds nothing, the live object has none either")],
    ],
    [
      "skipped documents, by reason",
      {
        objects: [],
        skipped: [5, 12, 0].map((start) => ({
          range: { start, end: start },
          reason: start === 0 ? "encrypted" : "a template",
          broken: false,
        })),
      },
      ["not compared: a.yaml:2 and 1 more; a template", "not compared: a.yaml:1; encrypted"],
    ],
    [
      "a parse error",
      { objects: [], skipped: [{ range: { start: 0, end: 9 }, reason: "line 2: a tab", broken: true }] },
      ["error: a.yaml: line 2: a tab"],
    ],
  ])("list %s", (_, parts, lines) => {
    expect(listStderrNotes(createRun(parts), "live")).toEqual(lines);
  });

  const changePlans = (run: PlanRun, change: Partial<Plan>): PlanRun => ({
    ...run,
    plans: run.plans.map((plan) => ({ ...plan, ...change })),
  });

  test("name --read-release once, and every gap that it closes", () => {
    const nextStep = { text: "Pass --read-release", flag: "read-release" } as const;
    const place = { file: "a.yaml", range: { start: 0, end: 0 } };
    const gaps = ["one", "two"].map((reason) => ({ cause: "unknown-input" as const, reason, nextStep, ...place }));
    expect(
      listStderrNotes(changePlans(createRun({ objects: [] }), { gaps, notes: [estimatedRemovalsNote] }), "live"),
    ).toEqual(["not checked: a.yaml:1; one", "not checked: a.yaml:1; two. Pass --read-release"]);
  });

  test.each([
    ["server-side", []],
    ["helm3", [expect.stringMatching(/^applies by Helm 3: /)]],
  ] as const)("of a chart say only what --helm leaves open: %s", (method, lines) => {
    const run = createRun({ objects: [report({ ...decided, manager: "helm", with: method }, live)] });
    const unit = { ...createFilesUnit(["a.yaml"], "a.yaml"), tool: "helm" } as const;
    expect(listStderrNotes(changePlans(run, { unit }), "live")).toEqual(lines);
  });
});
