/**
 * After any history of a release, the verdict and the changed fields of the next upgrade are those of the real Helm.
 * `PROPERTY_SEED` selects other histories.
 *
 * @module-tag nightly
 * @module-tag slow
 */
import { afterAll, expect, test } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import {
  chartFiles,
  drawHistories,
  type History,
  type Step,
  toUpgradeArguments,
} from "./releaseHistories/histories.ts";
import { sharedServer } from "./sharedServer.ts";

const histories = sampleInShortRun(
  "histories of a release",
  (await drawHistories(150)).map((history, index) => ({ ...history, index })),
  25,
);
const notChecked: number[] = [];

afterAll(() => {
  console.log(`${notChecked.length} of ${histories.length} upgrades were not checked: ${notChecked.join(" ")}`);
  expect(notChecked.length).toBeLessThanOrEqual(Math.ceil(histories.length / 30));
});

type Projects = Record<"helm3" | "helm4", HelmProject>;

/** Any step may fail, as it does for people. */
async function playStep(projects: Projects, step: Step, namespace: string): Promise<void> {
  if (step.act !== "hotfix") {
    const line =
      step.act === "upgrade"
        ? `${toUpgradeArguments(step)} --create-namespace`
        : { rollback: "rollback web", uninstall: "uninstall web --keep-history" }[step.act];
    await projects[step.helm].tryHelm(`${line} -n ${namespace}`);
    return;
  }
  const line =
    step.field === "image"
      ? "set image deployment/web web=web:hotfix"
      : 'patch configmap web -p {"data":{"level":"hotfix"}}';
  await projects.helm4.kubectl(`${line} -n ${namespace}`).catch(() => undefined);
}

/** The chart's fields by "Kind path", with the paths of the plan's rows. */
async function readFields({ kubectl }: HelmProject, namespace: string): Promise<Record<string, unknown>> {
  const names = "configmap/web service/web deployment/web";
  const { items = [] } = JSON.parse((await kubectl(`get ${names} --ignore-not-found -o json -n ${namespace}`)) || "{}");
  const fields: Record<string, unknown> = {};
  for (const { kind, data, spec } of items) {
    fields[kind] = true;
    for (const [key, value] of Object.entries(data ?? {})) fields[`${kind} .data.${key}`] = value;
    for (const { port } of spec?.ports ?? []) fields[`${kind} .spec.ports[port=${port},protocol="TCP"]`] = true;
    if (kind !== "Deployment") continue;
    fields[`${kind} .spec.replicas`] = spec.replicas;
    fields[`${kind} .spec.template.spec.containers[name="web"].image`] = spec.template.spec.containers[0].image;
  }
  return fields;
}

/** A created object stands for its fields. An item is listed without its value. */
function listRealChanges(before: Record<string, unknown>, after: Record<string, unknown>): Record<string, unknown> {
  const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])].filter(
    (key) => before[key] !== after[key] && (!key.includes(" ") || before[key.split(" ")[0] ?? ""]),
  );
  return Object.fromEntries(keys.map((key) => [key, after[key] ?? null]));
}

function listPredictedChanges({ units }: JsonReport): Record<string, unknown> {
  const changes: Record<string, unknown> = {};
  for (const { object, action, rows = [] } of units.flatMap(({ objects }) => objects)) {
    if (action === "create") changes[object.kind] = true;
    for (const { path, effect, after = null } of rows)
      if (effect !== "stays" && effect !== "not-arriving")
        changes[`${object.kind} ${path}`] = after !== null && typeof after === "object" ? true : after;
  }
  return changes;
}

async function playHistory({ install, steps, last, index }: History & { index: number }): Promise<void> {
  const projects = {
    helm3: createHelmProject(sharedServer(), "helm3"),
    helm4: createHelmProject(sharedServer(), "helm4"),
  };
  for (const project of Object.values(projects))
    for (const [name, text] of Object.entries(chartFiles)) project.write(name, text);
  const project = projects[last.helm];
  const { namespace } = project;
  await project.kubectl(`create namespace ${namespace}`);
  for (const step of [{ act: "upgrade", ...install } as const, ...steps]) await playStep(projects, step, namespace);

  const line = toUpgradeArguments(last);
  const before = await readFields(project, namespace);
  const check = await project.printReport(`--read-release -o json -- helm ${line}`);
  const real = await project.tryHelm(line);
  const report: JsonReport = JSON.parse(check.stdout);
  const context = `${JSON.stringify({ install, steps, last })}\n${real.stderr}\n${report.findings.map(({ message }) => message).join("\n")}`;
  if (check.code === 0 && report.units.some(({ summary }) => summary.notChecked > 0)) {
    notChecked.push(index);
    return;
  }
  expect(check.code === 0, context).toBe(real.code === 0);
  if (real.code === 0)
    expect(listPredictedChanges(report), context).toEqual(
      listRealChanges(before, await readFields(project, namespace)),
    );
}

test.for(histories)("history $index", playHistory);

test.for(["helm3", "helm4"] as const)("%s renders a null that is stored, and set again", (helm) => {
  const install = {
    helm,
    chartVersion: 1,
    method: "auto",
    forcesConflicts: false,
    valuesPolicy: "",
    assignments: ["settings.level=null"],
  } as const;
  return playHistory({ install, steps: [], last: { ...install, valuesPolicy: "reuse-values" }, index: -1 });
});
