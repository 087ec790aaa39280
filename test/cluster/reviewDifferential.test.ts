/**
 * No change slips through `check --base`, and none is invented: its report is compared with what the real kustomize and
 * Helm render on both sides. `REVIEW_CASES` sets the number of random changes, and `PROPERTY_SEED` picks others.
 *
 * @module-tag nightly
 * @module-tag slow
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import type { ObjectKey } from "../../server/io/cluster/ports.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { repositoryWith } from "../support/repository.ts";
import { isShortRun } from "../support/shortRun.ts";
import { changes, generateRepository, type Layout, mutate, type Tree } from "./mutatedRepositories.ts";
import { runProgram } from "./runProgram.ts";

const kubectl = inject("clusterAddress").kubectlPath;
const helm = path.join(inject("deployers"), "helm4");
const numRuns = Number(process.env.REVIEW_CASES ?? (isShortRun ? 8 : 50));
const seed = Number(process.env.PROPERTY_SEED ?? 1);

/** A target's objects by "Kind namespace/name"; undefined if the real tool fails. */
type Build = ReadonlyMap<string, unknown> | undefined;

const toId = ({ kind, namespace, name }: Omit<ObjectKey, "apiVersion">): string => `${kind} ${namespace}/${name}`;

function readObjects(text: string): ReadonlyMap<string, unknown> {
  const objects = parseAllDocuments(text).flatMap((document) => document.toJS() ?? []);
  return new Map(
    objects.flatMap((object) =>
      object.apiVersion && object.metadata ? [[toId({ ...object.metadata, ...object }), object]] : [],
    ),
  );
}

/** Substitutes as Flux does, which fails without the ConfigMap. */
function substituteMode(build: Build, configMap: unknown): Build {
  if (build === undefined || configMap === undefined) return undefined;
  const mode = (configMap as { readonly data?: { readonly MODE?: string } }).data?.MODE ?? "unset";
  return new Map(
    [...build].map(([id, object]) => [id, JSON.parse(JSON.stringify(object).replaceAll(`\${MODE:=unset}`, mode))]),
  );
}

/** Most builds of the cases have the same inputs, so the base's are kept. */
const baseBuildsByLayout = new Map<string, ReturnType<typeof buildTargets>>();

/** Renders what the repository deploys with the real tools. A target keeps its name when its folder is renamed. */
async function buildTargets(tree: Tree, { overlaysBy }: Layout): Promise<ReadonlyMap<string, Build>> {
  const { root } = folderWith(tree);
  async function run(program: string, ...args: readonly string[]): Promise<Build> {
    const { code, stdout } = await runProgram(program, args, { folder: root });
    // `helm template` prints a document without a kind, which no deployer takes.
    const lacksKind = parseAllDocuments(stdout).some((document) => document.toJS() !== null && !document.has("kind"));
    return code === 0 && !lacksKind ? readObjects(stdout) : undefined;
  }
  // Flux lets a kustomization read files outside its folder.
  const kustomizeFlags = overlaysBy === "kubectl" ? [] : ["--load-restrictor=LoadRestrictionsNone"];
  const builds = new Map<string, Build>();
  for (const name of ["east", "west"]) {
    const ownFolder = Object.keys(tree).find((file) =>
      new RegExp(`^overlays/${name}[^/]*/kustomization.yaml$`).test(file),
    );
    const folder =
      overlaysBy === "kubectl"
        ? ownFolder && path.dirname(ownFolder)
        : parse(tree[`cluster/${name}.yaml`] ?? "")?.spec.path;
    builds.set(name, folder === undefined ? new Map() : await run(kubectl, "kustomize", ...kustomizeFlags, folder));
  }
  if (tree["cluster/east.yaml"]?.includes("postBuild")) {
    const folder = parse(tree["cluster/variables.yaml"] ?? "")?.spec.path;
    const variables = folder === undefined ? new Map() : await run(kubectl, "kustomize", ...kustomizeFlags, folder);
    builds.set("variables", variables);
    builds.set("east", substituteMode(builds.get("east"), variables?.get("ConfigMap flux-system/variables")));
  }
  const tenantChart = parse(tree["argo/tenants.yaml"] ?? "")?.spec.template.spec.source;
  if (tenantChart !== undefined) {
    const tenantBuilds: Build[] = [];
    for (const tenant of new Set(Object.keys(tree).flatMap((name) => /^tenants\/([^/]+)\//.exec(name)?.[1] ?? []))) {
      const values = tenantChart.helm.valueFiles[0].slice(1).replace("{{path.basename}}", tenant);
      const flags = [`--namespace=${tenant}`, ...(values in tree ? [`--values=${values}`] : [])];
      tenantBuilds.push(await run(helm, "template", tenant, `./${tenantChart.path}`, ...flags));
    }
    builds.set(
      "tenants",
      tenantBuilds.includes(undefined) ? undefined : new Map(tenantBuilds.flatMap((build) => [...(build ?? [])])),
    );
  }
  const source = parse(tree["argo/shop.yaml"] ?? "")?.spec.source;
  const release = source
    ? { path: source.path, values: `.${source.helm.valueFiles[0]}` }
    : parse(tree[".field-ownership.yaml"] ?? "").paths[0];
  builds.set(
    "shop",
    await run(helm, "template", "shop", `./${release.path}`, "--namespace=shop", `--values=${release.values}`),
  );
  const plainTexts = Object.entries(tree).flatMap(([name, text]) =>
    name.startsWith("plain") && !text.includes("{{") ? text : [],
  );
  return builds.set("plain", readObjects(plainTexts.join("---\n")));
}

async function review(before: Tree, after: Tree): Promise<{ readonly report: JsonReport; readonly comment: string }> {
  const { root, write, git } = repositoryWith(before);
  git("remote", "add", "origin", "https://git.example.com/team/deploy.git");
  git("rm", "-r", "--quiet", ".");
  for (const [name, text] of Object.entries(after)) write(name, text);
  const variables = { ...createSourceEnvironment(helm), KUBECTL_OWNERSHIP_KUBECTL: kubectl };
  const commentFile = path.join(folderWith().root, "comment.md");
  const { stdout } = await cli(
    `check -R -f . --base HEAD --changed-since HEAD -o json --markdown-file ${commentFile}`,
    {
      cwd: root,
      variables,
    },
  );
  return { report: JSON.parse(stdout), comment: readFileSync(commentFile, "utf8") };
}

async function expectFaithfulReview(layout: Layout, before: Tree, after: Tree): Promise<void> {
  const layoutKey = JSON.stringify(layout);
  if (!baseBuildsByLayout.has(layoutKey)) baseBuildsByLayout.set(layoutKey, buildTargets(before, layout));
  const formerBuilds = await baseBuildsByLayout.get(layoutKey);
  const builds = await buildTargets(after, layout);
  const { report, comment } = await review(before, after);
  const { units, findings, changedFiles = [] } = report;
  const differingIds = new Set<string>();
  const equalIds = new Set<string>();
  for (const [name, build] of builds) {
    const former = formerBuilds?.get(name);
    expect(former?.size, `${name} builds in the base`).toBeGreaterThan(0);
    // The objects of a removed Kustomization that does not prune stay as they are, and without a rendering they cannot
    // be named.
    const isOrphaned =
      layout.overlaysBy === "flux without pruning" && name === "west" && after["cluster/west.yaml"] === undefined;
    if (isOrphaned && layout.indirectInputs === "transformer") continue;
    for (const id of build === undefined ? [] : [...build.keys(), ...(former?.keys() ?? [])])
      (isDeepStrictEqual(build?.get(id), former?.get(id)) ? equalIds : differingIds).add(id);
  }
  const breaksBuild = [...builds.values()].includes(undefined);
  const changedNames = Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name]);

  // Every changed input is accounted for, and documentation and CI configuration are not.
  const isInput = (name: string): boolean =>
    /^[^.].*\.yaml$/.test(name) &&
    !name.includes("/.") &&
    (before[name] ?? after[name]) !== before[".github/workflows/test.yaml"];
  const accountedNames = changedFiles.map(({ file }) => file);
  expect(accountedNames, comment).toEqual(expect.arrayContaining(changedNames.filter(isInput)));
  expect(accountedNames.filter((name) => name === "README.md" || name.startsWith(".github"))).toEqual([]);
  const listedFiles = changedFiles.filter(({ status }) => status === "notChecked" || status === "unread");
  for (const { file } of listedFiles) expect(comment).toContain(file);
  if (breaksBuild || differingIds.size + listedFiles.length > 0)
    expect(comment).not.toMatch(/^### No changes|nothing deployed is affected|empty plan/);

  // An object that differs is in the plan, unless its unit fails or is listed as removed.
  const planned = units.flatMap(({ objects }) => objects);
  const visibleKeys = [
    ...planned.filter(({ action }) => action !== "unchanged"),
    ...units.flatMap(({ unapplied = [] }) => unapplied),
  ];
  // Only kubectl leaves out the predecessor of a generated object, which it never deletes.
  const withoutHash = (id: string): string => id.replace(/(?<=options)-\w{10}$/, "");
  const visibleIds = new Set(visibleKeys.map(({ object }) => withoutHash(toId(object))));
  const isWholeUnitInDoubt =
    findings.some(({ severity, object }) => severity === "error" && object === undefined) ||
    units.some(({ notChecked }) => notChecked.length > 0) ||
    listedFiles.some(({ status, change }) => status === "notChecked" && change !== "changed");
  const invisibleIds = [...differingIds].filter((id) => !visibleIds.has(withoutHash(id)));
  if (!isWholeUnitInDoubt) expect(invisibleIds, comment).toEqual([]);
  const unchangedIds = planned.flatMap(({ object, action }) => (action === "unchanged" ? toId(object) : []));
  expect(
    invisibleIds.filter((id) => unchangedIds.includes(id) && !equalIds.has(id) && !id.includes("options")),
    comment,
  ).toEqual([]);

  // An object that is equal does not change, and a build that works does not fail.
  const isPhantom = ({ object, action }: (typeof planned)[number]): boolean =>
    ["create", "update", "replace", "fail"].includes(action) &&
    equalIds.has(toId(object)) &&
    !differingIds.has(toId(object));
  expect(planned.filter(isPhantom), comment).toEqual([]);
  if (!breaksBuild)
    expect(
      findings.filter(({ code }) => code === "build-fails"),
      comment,
    ).toEqual([]);
}

for (const [index, { layout, mutations }] of (await fc.sample(changes, { numRuns, seed })).entries()) {
  const before = generateRepository(layout);
  let after = before;
  const steps = mutations.map((mutation) => {
    const [tree, description] = mutate(after, mutation);
    after = tree;
    return description;
  });
  test(`${index}: ${steps.join(", then ")}; by ${layout.overlaysBy} and ${layout.chartBy}, with ${layout.indirectInputs}`, () =>
    expectFaithfulReview(layout, before, after));
}
