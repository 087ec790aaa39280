/**
 * After a client-side Remove, `resolve` and `fix` print `set-last-applied` for the whole file or overlay if that ends as
 * the exact pipeline does. Seeded histories with other edits pending are played on the real server: with what each
 * prints, and with the pipeline. `PROPERTY_SEED` draws others.
 *
 * @module-tag nightly
 */
import path from "node:path";
import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { stringify } from "yaml";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { isShortRun } from "../support/shortRun.ts";
import { programsIn } from "./repositories/programs.ts";
import { runProgram } from "./runProgram.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

const createObjects = () => ({
  web: {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web", labels: { team: "shop", tier: "front" } as Record<string, string> },
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: "web" } },
      template: {
        metadata: { labels: { app: "web" } },
        spec: {
          containers: [
            {
              name: "app",
              image: "web:1",
              env: [
                { name: "A", value: "1" },
                { name: "B", value: "2" },
              ],
            },
          ],
        },
      },
    },
  },
  settings: {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings" },
    data: { mode: "fast", level: "info" } as Record<string, string>,
  },
  added: undefined as object | undefined,
});
type Objects = ReturnType<typeof createObjects>;

/** The user's other edits. With one that `needsPipeline`, the short command would fail or keep a removed field. */
const edits: readonly { readonly name: string; readonly needsPipeline?: true; edit(objects: Objects): unknown }[] = [
  {
    name: "a new image",
    edit: ({ web }) => Object.assign(web.spec.template.spec.containers[0] ?? {}, { image: "web:2" }),
  },
  { name: "an added label", edit: ({ web }) => Object.assign(web.metadata.labels, { zone: "a" }) },
  { name: "a changed key", edit: ({ settings }) => Object.assign(settings.data, { mode: "slow" }) },
  { name: "an added key", edit: ({ settings }) => Object.assign(settings.data, { color: "blue" }) },
  { name: "a removed label", needsPipeline: true, edit: ({ web }) => delete web.metadata.labels.tier },
  {
    name: "a removed variable",
    needsPipeline: true,
    edit: ({ web }) => web.spec.template.spec.containers[0]?.env.pop(),
  },
  { name: "a removed key", needsPipeline: true, edit: ({ settings }) => delete settings.data.level },
  {
    name: "a new object",
    needsPipeline: true,
    edit: (objects) =>
      Object.assign(objects, { added: { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "new" } } }),
  },
];

const histories = await fc.sample(
  fc.noBias(fc.record({ isOverlay: fc.boolean(), pending: fc.subarray([...edits], { maxLength: 3 }) })),
  { seed: Number(process.env.PROPERTY_SEED ?? 1), numRuns: isShortRun ? 4 : 20 },
);
type History = (typeof histories)[number];

const print = (objects: Objects): string =>
  Object.values(objects)
    .flatMap((object) => (object === undefined ? [] : stringify(object)))
    .join("---\n");

interface Recipe {
  readonly steps: readonly { readonly command?: string }[];
}

interface Report extends Recipe {
  readonly fields: readonly { readonly resolutions: readonly (Recipe & { readonly intent: string })[] }[];
}

interface LiveItem {
  readonly metadata: Readonly<Record<string, unknown>>;
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly data?: object;
}

type Route = "resolve" | "fix" | "exact";

/** Makes the edit, and returns the commands that are advised with it. */
async function removeReplicas(route: Route, root: string, inputs: string): Promise<readonly string[]> {
  const variables = { KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath };
  const run = (line: string) => cli(line, { cwd: root, client: createCluster(), variables });
  if (route === "fix") {
    const listCommands = async (flags: string) =>
      (await run(`fix ${flags} ${inputs}`)).stderr.match(/(?<=unless you first run this: ).*/g) ?? [];
    // Until the file is written, the short command would record the field again.
    expect(await listCommands("--unowned")).toEqual([expect.stringContaining(exactStart)]);
    return listCommands("--unowned --write");
  }
  const { stdout } = await run(`resolve -o json --choose replicas=leave --write -- kubectl apply ${inputs}`);
  const report: Report = JSON.parse(stdout);
  const recipe = route === "exact" ? report.fields[0]?.resolutions.find(({ intent }) => intent === "leave") : report;
  return recipe?.steps.flatMap((step) => step.command ?? []) ?? [];
}

const exactStart = "kubectl apply view-last-applied ";

/** Returns the command that was run, and the objects after the apply. */
async function play({ isOverlay, pending }: History, namespace: string, route: Route) {
  const objects = createObjects();
  const { root, write } = folderWith({
    "app/all.yaml": print(objects),
    ...(isOverlay && { "app/kustomization.yaml": "resources: [all.yaml]\ncommonAnnotations: {stage: prod}\n" }),
  });
  const kubectl = (line: string) =>
    programsIn(root, cluster, inject("deployers")).must("kubectl", `${line} -n ${namespace}`.split(" "));
  const source = isOverlay ? "-k app" : "-f app/all.yaml";
  await kubectl(`create namespace ${namespace}`);
  await kubectl(`apply ${source}`);
  // `fix` leaves a field only to a controller.
  const asAutoscaler = "--subresource=scale --field-manager=kube-controller-manager";
  await kubectl(
    route === "fix"
      ? `patch deploy/web ${asAutoscaler} --type=merge -p {"spec":{"replicas":5}}`
      : "scale deploy/web --replicas=5",
  );
  for (const { edit } of pending) edit(objects);
  write("app/all.yaml", print(objects));

  const inputs = `${source} -n ${namespace} --kubeconfig ${cluster.kubeconfig}`;
  const [command = "", ...others] = await removeReplicas(route, root, inputs);
  expect(others).toEqual([]);
  const PATH = `${path.dirname(cluster.kubectlPath)}:${process.env.PATH}`;
  const result = await runProgram("sh", ["-ec", command], { folder: root, environment: { PATH } });
  expect(result).toMatchObject({ code: 0 });
  await kubectl(`apply ${source}`);
  const { items }: { items: readonly LiveItem[] } = JSON.parse(
    (await kubectl("get deploy,configmap -o json")).replaceAll(namespace, "shop"),
  );
  const applied = items.map(({ metadata: { name, labels, annotations }, spec, data }) => ({
    name,
    labels,
    annotations,
    spec,
    data,
  }));
  return { command, applied };
}

test.each(histories.map((history, index) => [index, history.pending.map(({ name }) => name), history] as const))(
  "history %i, with %j pending",
  async (index, _, history) => {
    const exact = await play(history, `forget-exact-${index}`, "exact");
    expect(exact.command).toContain(exactStart);
    const shortStart = history.isOverlay
      ? "kubectl kustomize app | kubectl apply set-last-applied -f - "
      : "kubectl apply set-last-applied -f app/all.yaml ";
    const start = history.pending.some((edit) => edit.needsPipeline) ? exactStart : shortStart;
    for (const route of ["resolve", "fix"] as const) {
      const printed = await play(history, `forget-${route}-${index}`, route);
      expect(printed.command, route).toContain(start);
      expect(printed.applied, route).toEqual(exact.applied);
      expect(printed.applied[0]?.spec?.replicas, route).toBe(5);
    }
  },
);
