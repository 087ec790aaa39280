/** Renders the kustomization or the chart in a folder as a trusted workspace would, for the tests to watch. */
import { createChartRenderer } from "../../server/desiredState/render/helm/renderer.ts";
import { createKustomizeRenderer } from "../../server/desiredState/render/kustomize/renderer.ts";
import { printJson } from "../../shared/fieldpath/json.ts";

const [, , folder = "", top = "", maxMs = "", program = "kubectl"] = process.argv;
const options = { top, roots: [top], trusted: true, maxMs: Number(maxMs) };
const release = { chart: folder, values: [], flags: [], name: "shop", namespace: "shop" };
const { objects, refusal } = await (program === "helm"
  ? createChartRenderer().render(release, options)
  : createKustomizeRenderer().render(folder, options));
process.stdout.write(
  refusal === undefined
    ? objects.map(({ value }) => `${printJson(value)}\n`).join("")
    : `${refusal.code}: ${refusal.message}\n`,
);
