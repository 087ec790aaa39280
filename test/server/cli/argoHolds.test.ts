/**
 * The settings with which Argo CD starts no sync although the commit changes the Application's objects.
 *
 * @module-tag slow
 */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import {
  type Commit,
  check,
  claim,
  config,
  createApplication,
  createManifest,
  createProject,
  type Json,
  print,
  run,
  setUp,
  showInEditor,
  summarizeReport,
  toLive,
} from "../../support/argoCommit.ts";
import { cli } from "../../support/cli.ts";
import { repositoryWith } from "../../support/repository.ts";

const a = config("a");
const editedA = config("a", "debug");
const syncs = "syncs changed";
const heldByWindow = "stays-out-of-sync sync-window";

// The command line's clock shows Monday, 12:00 UTC.
const atNoon = { schedule: "30 11 * * MON-FRI", duration: "1h", applications: ["sh*"] };
const atNight = { ...atNoon, schedule: "0 22 * * *", duration: "8h" };

test.each<[string, readonly Json[], string]>([
  ["a deny window is open", [{ kind: "deny", ...atNoon }], heldByWindow],
  ["it has closed", [{ kind: "deny", ...atNight }], syncs],
  ["it is open in its time zone", [{ kind: "deny", ...atNight, timeZone: "Pacific/Auckland" }], heldByWindow],
  ["no allow window is open", [{ kind: "allow", ...atNight }], heldByWindow],
  ["one of two is", [atNight, atNoon].map((window) => ({ kind: "allow", ...window })), syncs],
  ["deny wins over allow", ["allow", "deny"].map((kind) => ({ kind, ...atNoon })), heldByWindow],
  ["the window is for other Applications", [{ kind: "deny", ...atNoon, applications: ["other"] }], syncs],
  [
    "it matches by namespace",
    [{ kind: "deny", ...atNoon, applications: ["other"], namespaces: ["shop"] }],
    heldByWindow,
  ],
  [
    "andOperator needs both",
    [{ kind: "deny", ...atNoon, applications: ["other"], namespaces: ["shop"], andOperator: true }],
    syncs,
  ],
  ["it matches by a list of names", [{ kind: "deny", ...atNoon, applications: ["{mail,sh[a-o]?}"] }], heldByWindow],
  ["its pattern is malformed", [{ kind: "deny", ...atNoon, applications: ["[a-z0-9]*"] }], syncs],
  ["an unknown time zone is UTC", [{ kind: "deny", ...atNoon, timeZone: "Europe/Atlantis" }], heldByWindow],
  ["so is one that only JavaScript knows", [{ kind: "deny", ...atNoon, timeZone: "PST" }], heldByWindow],
  [
    "the schedule has its own zone",
    [{ kind: "deny", ...atNight, schedule: "CRON_TZ=Pacific/Auckland 0 22 * * *" }],
    heldByWindow,
  ],
  ["a day that never comes is always open", [{ kind: "deny", ...atNight, schedule: "0 0 30 2 *" }], heldByWindow],
  ["the day or the weekday is enough", [{ kind: "deny", ...atNoon, schedule: "0/15 11 1 * mon" }], heldByWindow],
  [
    "a malformed one is for other Applications",
    [{ kind: "deny", ...atNoon, schedule: "at night", applications: ["other"] }],
    syncs,
  ],
  ...[
    "0 3 1 1 7",
    "0 3 * * 6-7",
    "0 3 * * FRI-SUN",
    "0 3 L * *",
    "@daily",
    "0 0 3 * * *",
    "*/0 * * * *",
    "TZ=Mars 0 3 * * *",
  ].map((schedule): [string, Json[], string] => [
    schedule,
    [{ kind: "deny", ...atNight, schedule }],
    "blocked sync-window",
  ]),
  ["its duration is in days", [{ kind: "allow", ...atNoon, duration: "1d" }], "blocked sync-window"],
])("sync windows: %s", async (_, syncWindows, verdict) => {
  expect((await check({ before: [a], after: [editedA], project: { syncWindows } }))[0]).toBe(verdict);
});

const onSunday = { syncWindows: [{ kind: "deny", schedule: "0 3 1 1 7", duration: "1m", applications: ["*"] }] };

test("a window that Argo CD cannot parse is an error, and a deletion is still announced", async () => {
  const commit = { before: [a, claim()], after: [editedA], project: onSunday };
  const { code, stdout } = await run(commit, "check -R -f .");
  expect(stdout).toContain(
    'Sync of shop will fail: Argo CD cannot parse the schedule "0 3 1 1 7" of a sync window in AppProject default',
  );
  expect([code, stdout.includes("may delete PersistentVolumeClaim")]).toEqual([1, true]);
  expect((await showInEditor(commit, "app/all.yaml")).join()).toContain(
    "error: Sync of shop will fail: Argo CD cannot parse the schedule",
  );
});

test("a commit that breaks a window is an error even if it starts no sync, and one that mends it syncs", async () => {
  const withProject = (spec: Json) => ({ "argo/project.yaml": print(createProject(spec)) });
  expect(await check({ before: [a], files: withProject(onSunday) })).toEqual([
    "no-sync unchanged",
    "error project-refuses",
  ]);
  expect(await check({ before: [a], project: onSunday })).toEqual(["no-sync unchanged"]);
  expect(await check({ before: [a], after: [editedA], project: onSunday, files: withProject({}) })).toEqual([
    syncs,
    "update a",
  ]);
});

test.each<[Json, boolean]>([
  [{ "resource.exclusions": "- kinds: [Event" }, true],
  [{ "resource.exclusions": "kinds: [Event]" }, true],
  [{ "resource.inclusions": "- kinds: ConfigMap" }, true],
  [{ "resource.compareoptions": "ignoreAggregatedRoles" }, true],
  [{ "resource.customizations.ignoreDifferences.apps_Deployment": "- /spec/replicas" }, true],
  [{ "resource.customizations.ignoreDifference.all": "jsonPointers: [/status]" }, true],
  [{ "resource.customizations.health.apps_v1_Deployment": "return {}" }, true],
  [
    {
      "resource.exclusions": "---\n- kinds: [Event]",
      "resource.inclusions": "",
      "resource.customizations.health.a.b_C": "a: [",
    },
    false,
  ],
])("a setting of argocd-cm fails --strict only if it is malformed: %j", async (settings, isMalformed) => {
  const { code, stdout } = await run({ before: [a], after: [editedA], settings }, "check -R -f . --strict");
  expect(stdout.includes(`${Object.keys(settings)[0]} of argocd-cm is malformed`)).toBe(isMalformed);
  expect([stdout.includes("Syncs: shop"), code === 0]).toEqual([!isMalformed, !isMalformed]);
});

test("an ignore rule selects kinds by any glob", async () => {
  const spec = { ignoreDifferences: [{ kind: "{Secret,ConfigMap}", jsonPointers: ["/data/level"] }] };
  expect((await check({ before: [a], after: [editedA], spec }))[0]).toBe("no-sync unchanged");
});

test("a closed window still announces the deletion, and keeps an error", async () => {
  const commit = {
    before: [a, claim()],
    after: [editedA, config("Not_A_Name")],
    project: { syncWindows: [{ kind: "deny", ...atNoon }] },
  };
  expect(await check(commit)).toEqual([
    ...[heldByWindow, "update a later", "fail Not_A_Name", "maybe delete data"],
    ...["information deferred-apply", "error invalid-field", "warning removes-object"],
  ]);
});

test.each([
  [false, "blocked sync-window manual"],
  [true, `${syncs} manual`],
])("a deny window blocks a manual sync unless manualSync is set: %s", async (manualSync, verdict) => {
  const project = { syncWindows: [{ kind: "deny", ...atNoon, manualSync }] };
  expect((await check({ before: [a], after: [editedA], spec: { syncPolicy: {} }, project }))[0]).toBe(verdict);
});

test.each<[Json, string]>([
  [{ startedAt: "2026-11-30T11:59:00Z" }, syncs],
  [
    { startedAt: "2026-11-30T11:59:00Z", message: "Waiting for pruning confirmation of v1/ConfigMap/b" },
    "blocked waiting",
  ],
  [
    { startedAt: "2026-11-30T11:59:00Z", message: "waiting for pruning confirmation of /ConfigMap/b" },
    "blocked waiting",
  ],
  [{ startedAt: "2026-11-30T11:00:00Z" }, "blocked waiting"],
  [{ startedAt: "2026-11-30T11:00:00Z", phase: "Failed" }, syncs],
  [{ startedAt: "2026-11-30T11:00:00Z", operation: { retry: { refresh: true } } }, syncs],
])("the verdict follows the state of the last sync: %j", async (state, verdict) => {
  const status = { operationState: { phase: "Running", ...state } };
  expect((await check({ before: [a], after: [editedA], status }))[0]).toBe(verdict);
});

test("skip-reconcile defers every change, but a deletion may come first", async () => {
  expect(await check({ before: [a, claim()], after: [editedA], annotations: { "skip-reconcile": "true" } })).toEqual([
    ...["no-sync suspended", "update a later", "maybe delete data"],
    ...["information deferred-apply", "warning removes-object"],
  ]);
});

const source = { repoURL: "https://git.example.com/acme/fleet.git", path: "app" };
const destination = { server: "https://kubernetes.default.svc", namespace: "shop" };

/** Commits the files as the last sync saw them, and checks the edits. */
async function checkEdits(commit: Commit, edits: Readonly<Record<string, string>>) {
  const { ".git/HEAD": _, ...files } = setUp(commit).tree;
  const { root, git, write } = repositoryWith(files);
  const status = {
    sync: { revision: git("rev-parse", "HEAD").trim(), comparedTo: { source, destination } },
    operationState: { phase: "Succeeded", syncResult: { source } },
  };
  git("branch", "develop");
  for (const [name, text] of Object.entries(edits)) write(name, text);
  const { stdout } = await cli("check -R -f argo -o json", { cwd: root, client: setUp({ ...commit, status }).cluster });
  return { lines: summarizeReport(JSON.parse(stdout)), stdout };
}

const withBase = (paths: string): Commit => ({
  before: [a],
  after: [],
  annotations: { "manifest-generate-paths": paths },
  files: {
    "app/kustomization.yaml": "resources: [../base]\n",
    "base/kustomization.yaml": "resources: [a.yaml]\n",
    "base/a.yaml": print(a),
  },
});

test("an edit outside manifest-generate-paths starts no sync", async () => {
  const { lines, stdout } = await checkEdits(withBase("."), { "base/a.yaml": print(editedA) });
  expect(lines).toEqual(["no-sync unwatched-path", "update a later", "warning deferred-apply"]);
  expect(stdout).toContain("manifest-generate-paths does not cover base/a.yaml");
});

test.each<[string, Readonly<Record<string, string>>]>([
  [".;/base", {}],
  ["../base/*.yaml", {}],
  ["/", {}],
  [".", { "app/notes.txt": "covered" }],
])("it syncs with the paths %s and the edits %j", async (paths, edits) => {
  expect((await checkEdits(withBase(paths), { "base/a.yaml": print(editedA), ...edits })).lines).toEqual([
    syncs,
    "update a",
  ]);
});

test("a commit outside those paths does not correct drift", async () => {
  const commit = { ...withBase("."), otherLiveObjects: [{ ...toLive(a, "shop"), data: { level: "debug" } }] };
  expect((await checkEdits(commit, { "README.md": "# Shop\n" })).lines[0]).toBe("stays-out-of-sync self-heal-disabled");
});

test.each([
  ["develop", "no-sync unchanged"],
  ["devlop", "undefined undefined"],
])("a switch to another branch is judged only if the clone has it: %s", async (targetRevision, verdict) => {
  const { lines, stdout } = await checkEdits(
    { before: [a] },
    { "argo/app.yaml": print(createApplication({ source: { ...source, targetRevision } })) },
  );
  expect(lines).toEqual([verdict]);
  expect(stdout.includes("which this clone does not have")).toBe(targetRevision === "devlop");
});

test.each<[Json, string]>([
  [{}, syncs],
  [{ syncPolicy: { applicationsSync: "create-only" } }, "no-sync unchanged"],
  [{ ignoreApplicationDifferences: [{ jsonPointers: ["/spec/source/path"] }] }, "no-sync unchanged"],
  [{ ignoreApplicationDifferences: [{ jqPathExpressions: [".spec.source"] }] }, "no-sync unchanged"],
  [{ ignoreApplicationDifferences: [{ name: "other", jsonPointers: ["/spec/source/path"] }] }, syncs],
])(
  "a new path in an ApplicationSet's template syncs only if the set may update the Application: %j",
  async (options, verdict) => {
    const { spec } = createApplication({ source: { ...source, path: "new" } });
    const set = {
      ...{ apiVersion: "argoproj.io/v1alpha1", kind: "ApplicationSet", metadata: { name: "set", namespace: "argocd" } },
      spec: {
        generators: [{ list: { elements: [{ name: "shop" }] } }],
        template: { metadata: { name: "{{name}}" }, spec },
        ...options,
      },
    };
    expect(
      (await check({ before: [a], files: { "argo/app.yaml": print(set), "new/a.yaml": print(editedA) } }))[0],
    ).toBe(verdict);
  },
);

test.each<[string, Json, string]>([
  ["/spec/sources/0/path", {}, "no-sync unchanged"],
  [".spec.sources[] | .path", {}, "no-sync unchanged"],
  [".spec.sources[].targetRevision", {}, syncs],
  // The list is replaced, and its item then has no path.
  [".spec.sources[].path", { name: "renamed" }, "blocked comparison-error"],
  ['.spec.sources[] | select(.path | startswith("a"))', {}, "undefined undefined"],
])("an ApplicationSet ignores %s in a list whose item gets another path and %j", async (rule, fields, verdict) => {
  const { spec } = createApplication({ source: undefined, sources: [{ ...source, path: "new", ...fields }] });
  const ignoreApplicationDifferences = [{ [rule.startsWith("/") ? "jsonPointers" : "jqPathExpressions"]: [rule] }];
  const set = createManifest("argoproj.io/v1alpha1", "ApplicationSet", "set", {
    metadata: { name: "set", namespace: "argocd" },
    spec: {
      generators: [{ list: { elements: [{}] } }],
      template: { metadata: { name: "shop" }, spec },
      ignoreApplicationDifferences,
    },
  });
  const files = { "argo/app.yaml": print(set), "new/a.yaml": print(editedA) };
  expect((await check({ before: [a], spec: { source: undefined, sources: [source] }, files }))[0]).toBe(verdict);
});

test("the advice to keep a claim ends Synced", async () => {
  const commit = { before: [a, claim()], after: [a] };
  const { findings }: JsonReport = JSON.parse((await run(commit, "check -R -f . -o json")).stdout);
  const advice = findings[0]?.advice ?? "";
  const annotations = Object.fromEntries(
    [...advice.matchAll(/"argocd\.argoproj\.io\/([\w-]+): ([^"]+)"/g)].map((match) => match.slice(1)),
  );
  expect((await check({ before: [a, claim(annotations)], after: [a] }))[0]).toBe("no-sync unchanged");
  expect((await check({ before: [a, claim({ "sync-options": "Prune=false" })], after: [a] }))[0]).toMatch(
    /^stays-out-of-sync/,
  );
  expect((await showInEditor(commit, "app/all.yaml")).join()).toContain(advice);
});
