/**
 * The part of `npm run bench` that renders kustomizations: from an overlay of 100 files on disk to its objects and the
 * places of their fields.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createKustomizeRenderer } from "../../server/repository/render/kustomize/renderer.ts";
import { type Row, sampled } from "./figures.ts";
import { deployment } from "./inputs.ts";

const runs = 9;
const files = 100;

/** The folder with kubectl, if the tests with a cluster have built it. */
export function builtPrograms(): string | undefined {
  const script = join(import.meta.dirname, "..", "cluster", "build.sh");
  const { status, stdout } = spawnSync("bash", [script, "--if-built"], { encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

export async function renderRows(): Promise<readonly Row[]> {
  const programs = builtPrograms();
  const root = mkdtempSync(join(tmpdir(), "field-ownership-bench-"));
  const names = Array.from({ length: files }, (_, index) => `web-${index}.yaml`);
  mkdirSync(join(root, "base"));
  for (const name of names) writeFileSync(join(root, "base", name), deployment(name.replace(".yaml", "")));
  writeFileSync(join(root, "base", "kustomization.yaml"), JSON.stringify({ resources: names }));
  const timesOf = async (overlay: object): Promise<readonly number[]> => {
    mkdirSync(join(root, "overlay"), { recursive: true });
    writeFileSync(join(root, "overlay", "kustomization.yaml"), JSON.stringify({ resources: ["../base"], ...overlay }));
    const times: number[] = [];
    for (let run = 0; run < runs; run++) {
      const start = performance.now();
      const options = { top: root, roots: [root], trusted: true, env: { PATH: programs ?? "" } };
      const { objects, refusal } = await createKustomizeRenderer().render(join(root, "overlay"), options);
      if (objects.length !== files) throw new Error(refusal?.message ?? "objects are missing");
      times.push(performance.now() - start);
    }
    return times;
  };
  try {
    const plainly = sampled(
      `an overlay of ${files} files that sets a namespace, rendered`,
      await timesOf({ namespace: "shop" }),
      "ms",
      {
        p50: 100,
      },
    );
    if (programs === undefined) return [plainly];
    const patches = [
      { target: { kind: "Deployment" }, patch: '[{"op": "replace", "path": "/spec/replicas", "value": 3}]' },
    ];
    return [plainly, sampled("the same with a patch, by kubectl", await timesOf({ patches }), "ms", { p50: 450 })];
  } finally {
    rmSync(root, { recursive: true });
  }
}
