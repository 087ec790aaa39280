import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test, vi } from "vitest";
import { createChartRenderer } from "../../../../server/desiredState/render/helm/renderer.ts";
import {
  createSharedHelmRuns,
  type HelmCommand,
  reuseOrRun,
} from "../../../../server/desiredState/render/helm/sharedRuns.ts";
import { createFailedStartResult, type ProgramResult } from "../../../../server/io/files/programs/runProgram.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { folderWith } from "../../../support/folder.ts";

type Files = Readonly<Record<string, string>>;

const printTemplate = (mode: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {mode: "${mode}"}\n`;

/** Creates a function that renders one revision of a chart, and tells how often that ran Helm. */
function createRevisionRenderer(): (
  files?: Files,
  flags?: readonly string[],
) => Promise<{ mode: string | undefined; runs: number }> {
  const { root: bin, write } = folderWith();
  const script = 'echo ---; echo "# Source: web/templates/settings.yaml"; /bin/cat chart/templates/settings.yaml';
  write("helm", `#!/bin/sh\n[ "$1" = version ] || echo >>${path.join(bin, "runs")}\n${script}\n`, 0o755);
  const sharedHelmRuns = createSharedHelmRuns();
  return async (files = {}, flags = []) => {
    const log = write("runs", "");
    const { root } = folderWith({
      "Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
      "templates/settings.yaml": printTemplate("fast"),
      ...files,
    });
    const options = {
      top: root,
      roots: [root],
      trusted: true,
      env: { PATH: bin },
      trace: "objects",
      sharedHelmRuns,
    } as const;
    const [object] = (
      await createChartRenderer().render({ chart: root, name: "web", namespace: "shop", values: [], flags }, options)
    ).objects;
    expect(object?.sources.get("")?.file).toBe(path.join(root, "templates", "settings.yaml"));
    return { mode: stringAt(object?.value, "data", "mode"), runs: readFileSync(log, "utf8").length };
  };
}

test("two revisions share a run of Helm only if it gets the same files and flags", async () => {
  const renderRevision = createRevisionRenderer();
  expect(await renderRevision()).toEqual({ mode: "fast", runs: 1 });
  expect(await renderRevision()).toEqual({ mode: "fast", runs: 0 });
  expect(await renderRevision({ "templates/settings.yaml": printTemplate("slow") })).toEqual({ mode: "slow", runs: 1 });
  expect(await renderRevision({ "values.yaml": "size: 2\n" })).toMatchObject({ runs: 1 });
  expect(await renderRevision({ "files/settings.ini": "size = 2\n" })).toMatchObject({ runs: 1 });
  expect(await renderRevision({}, ["--set=size=2"])).toMatchObject({ runs: 1 });
});

test.each<Files>([
  { "templates/settings.yaml": printTemplate("{{ randAlphaNum 8 }}") },
  { "templates/settings.yaml": printTemplate("{{ now }}") },
  { "values.yaml": 'token: "{{ uuidv4 }}"\n' },
  { "files/settings.ini": "token = {{ uuidv4 }}\n" },
])("no run is shared if the output may differ each time: %j", async (files) => {
  const renderRevision = createRevisionRenderer();
  const { runs } = await renderRevision(files);
  expect(runs).toBeGreaterThan(0);
  expect(await renderRevision(files)).toMatchObject({ runs });
});

const command: HelmCommand = { program: "helm", args: ["template"], stdinText: undefined, files: new Map() };
const success: ProgramResult = { output: Buffer.from("objects"), stderr: "", exitCode: 0, failureCode: undefined };

test("a caller that waits for a run which fails runs Helm itself", async () => {
  const runs = createSharedHelmRuns();
  const results = await Promise.all([
    reuseOrRun(runs, command, async () => createFailedStartResult("ABORT_ERR"), undefined),
    reuseOrRun(runs, command, async () => success, undefined),
  ]);
  expect(results).toEqual([createFailedStartResult("ABORT_ERR"), success]);
});

test("an aborted caller stops waiting for another's run", async () => {
  const runs = createSharedHelmRuns();
  const controller = new AbortController();
  void reuseOrRun(runs, command, () => new Promise(() => undefined), undefined);
  const result = reuseOrRun(runs, command, async () => createFailedStartResult("ABORT_ERR"), controller.signal);
  controller.abort();
  expect(await result).toMatchObject({ failureCode: "ABORT_ERR" });
});

test("a large output is not kept", async () => {
  const runs = createSharedHelmRuns();
  const run = vi.fn(async () => ({ ...success, output: Buffer.alloc(1024 * 1024) }));
  await reuseOrRun(runs, command, run, undefined);
  await reuseOrRun(runs, command, run, undefined);
  expect(run).toHaveBeenCalledTimes(2);
});
