/** Turns Helm's errors into messages about the user's files. */

import path from "node:path";
import { createLineIndex } from "../../../../shared/manifest/lineIndex.ts";
import { maskHelmError } from "../../../../shared/masking/helmErrors.ts";
import { kubeVersionStep } from "../../../../shared/ownership/model/nextStep.ts";
import { type FileRange, RenderError, type RenderProblem } from "../model.ts";
import { type Chart, findTemplate, type ScopedChartFile } from "./chart.ts";
import { getChartFileText } from "./chartFiles.ts";
import type { HelmFailure, HelmInputs } from "./model.ts";

const maxMessageLength = 400;
const maxErrorTextLength = 4_000;

export function toHelmRenderError(failure: HelmFailure, inputs: HelmInputs): RenderError {
  const { stderr, notRunReason, shortReason, isAtLimit } = failure;
  const location = locateHelmFailure(stderr, inputs);
  if (notRunReason !== undefined)
    return new RenderError(isAtLimit ? "tooLarge" : "kubectl", notRunReason, location, { shortMessage: shortReason });
  const isKubeVersionGuessed = stderr.includes("requires kubeVersion") && inputs.capabilities.kubeVersion === undefined;
  const nextStep = isKubeVersionGuessed ? kubeVersionStep : undefined;
  const { message, shortMessage } = explainHelmFailure(stderr, inputs);
  return new RenderError("failed", message, location, { nextStep, shortMessage });
}

export function explainHelmFailure(
  stderr: string,
  inputs: HelmInputs,
): Pick<RenderProblem, "message" | "shortMessage"> & { readonly quote?: string } {
  const { layers } = inputs;
  const [, missingSubcharts] = /missing in charts\/ directory: (.*)/.exec(stderr) ?? [];
  if (missingSubcharts !== undefined)
    return { message: `charts/ lacks ${missingSubcharts}, and nothing is fetched: run "helm dependency build" first` };
  if (stderr.includes("unknown flag: --skip-schema-validation")) return { message: "this needs Helm 3.16 or newer" };
  const [, missingValueKey] = /at <\$?\.Values\.([.\w]{1,200})>:\s{1,20}nil pointer/.exec(stderr) ?? [];
  // With `--reuse-values`, the usual cause is a value that only the new chart version defines.
  if (missingValueKey !== undefined && layers.some(({ storedRelease }) => storedRelease !== undefined))
    return { message: `helm fails with the stored values: they lack ${missingValueKey}` };
  if (layers.some(({ hasCredentials }) => hasCredentials) && !stderr.includes("Error: chart requires kubeVersion"))
    return {
      message:
        "helm fails with the stored values: its message may quote them, so see it with helm upgrade --dry-run=server",
    };
  const text = shortenError(readErrorText(stderr))
    .replace("Use --debug flag to render out invalid YAML", "")
    .split(/\s+/)
    .map((word) => word.replace(/^.*field-ownership-\w{6}[\\/](?:chart[\\/])?/, ""))
    .join(" ")
    .replace(/values\d{3}\.yaml/g, (name) => path.basename(layers.find((layer) => layer.name === name)?.file ?? name))
    .replace(/dependency\d+\.tgz/g, "a dependency")
    .replace(/(?:\.\/)?\bchart\.tgz|\.\/chart\b/g, "the chart")
    .trim();
  const message = maskErrorOfRelease(text, inputs);
  if (message === "") return { message: "helm failed without a message" };
  const excerpt =
    message.length > maxMessageLength
      ? `${message.slice(0, maxMessageLength / 2)} … ${message.slice(-maxMessageLength / 2)}`
      : message;
  return { message: `helm says: ${excerpt}`, shortMessage: "helm fails", quote: excerpt };
}

/** Drops what stands before the error, since Helm's warnings can quote values. Of a crash, drops Go's stack. */
function readErrorText(stderr: string): string {
  const start = stderr.search(/^Error: /m);
  if (start >= 0) return stderr.slice(start + "Error: ".length);
  return /^(?:fatal error|panic): .*/m.exec(stderr)?.[0] ?? stderr.trim().split("\n").at(-1) ?? "";
}

/** Keeps the start, which has the place, and the end, which has the cause. Masking recognizes only whole words. */
function shortenError(text: string): string {
  if (text.length <= maxErrorTextLength) return text;
  const startWords = text.slice(0, maxErrorTextLength / 2).split(/\s/);
  const endWords = text.slice(-maxErrorTextLength / 2).split(/\s/);
  return [...startWords.slice(0, -1), "…", ...endWords.slice(1)].join(" ");
}

/**
 * Finds the templates that Helm's error message names, each with its line number, or 1 if the message gives none. An
 * entry is undefined if the chart has no template of that name.
 */
export function findTemplatesInHelmError(stderr: string, chart: Chart): readonly (TemplateInError | undefined)[] {
  return stderr.split(/[\s()"]/).flatMap((word) => {
    const [printedName = "", line] = word.split(":");
    if (!printedName.includes("/templates/")) return [];
    const template = findTemplate(chart, printedName);
    return template && { ...template, line: Number(line) || 1 };
  });
}

export type TemplateInError = ScopedChartFile & { readonly line: number };

function locateHelmFailure(stderr: string, { chart, layers }: HelmInputs): FileRange {
  const layer = layers.find(({ name, file, scope }) => scope === undefined && file !== "" && stderr.includes(name));
  if (layer !== undefined) return { file: layer.file, range: { start: 0, end: 0 } };
  const [template] = findTemplatesInHelmError(stderr, chart);
  if (template === undefined || template.scope.isReadOnly) return (template?.scope ?? chart).declaredAt;
  const lines = createLineIndex(getChartFileText(template.file));
  const start = lines.offsetAt({ line: template.line - 1, column: 0 });
  return { file: template.file.file, range: { start, end: start + lines.lineText(template.line - 1).length } };
}

function maskErrorOfRelease(message: string, { chart, templates, layers, release }: HelmInputs): string {
  const metadataFiles = [...chart.files].filter(([name]) => name.endsWith("Chart.yaml"));
  return maskHelmError(message, {
    templates: new Map([...templates].map(([name, file]) => [name, getChartFileText(file)])),
    metadata: new Map(metadataFiles.map(([name, file]) => [name, getChartFileText(file)])),
    layers,
    flags: release.flags,
  });
}
