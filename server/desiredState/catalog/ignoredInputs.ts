/** Finds the inputs of a rendering that Git ignores, such as a values file with passwords. */

import path from "node:path";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { createCopyDetector, type PrivateInput } from "../../../shared/masking/privateInputs.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { isWithin } from "../../io/files/public.ts";
import type { LocalRevisions } from "../../io/remoteSources/public.ts";
import type { Rendering } from "../render/model.ts";
import type { RenderOutcome } from "./declaredUnits.ts";

/** Adds the ignored inputs to the rendering's `privateInputs`. */
export async function markIgnoredInputs(
  outcome: RenderOutcome,
  repositoryRoots: readonly string[],
  isIgnored: LocalRevisions["isIgnored"],
): Promise<Rendering> {
  const { rendering, release } = outcome;
  const inputFiles = rendering.objects.length === 0 ? [] : listUserInputs(outcome);
  const ignoredFlags = await Promise.all(
    inputFiles.map((file) => {
      const root = repositoryRoots.find((folder) => isWithin(file, folder));
      return root !== undefined && isIgnored(root, path.relative(root, file));
    }),
  );
  const ignoredFiles = new Set(inputFiles.filter((_, index) => ignoredFlags[index]));
  if (ignoredFiles.size === 0) return rendering;
  const listPublicTexts = (): readonly string[] => [
    ...[...rendering.files].flatMap(([file, text]) => (ignoredFiles.has(file) ? [] : text)),
    // A patch must name its object.
    ...rendering.objects.flatMap(({ value }) => stringAt(value, "metadata", "name") ?? []),
    release?.namespace ?? "",
  ];
  const ignoredInputs = [...ignoredFiles].map((file): PrivateInput => {
    const isYaml = release !== undefined || /\.(?:ya?ml|json)$/.test(file);
    const text = rendering.files.get(file) ?? "";
    return {
      name: `${path.basename(file)}, which Git ignores`,
      file,
      digest: hashWithProcessKey(Buffer.from(text)),
      isCopiedBy: createCopyDetector(() => readInputValues(text, isYaml), listPublicTexts),
    };
  });
  return { ...rendering, privateInputs: [...(rendering.privateInputs ?? []), ...ignoredInputs] };
}

/** A release's values files, or a kustomization's files. A chart is often ignored because it is downloaded. */
function listUserInputs({ unit, release, rendering }: RenderOutcome): readonly string[] {
  if (release !== undefined) return release.values.filter((source) => typeof source === "string");
  // A deployer that reads from Git gets no ignored file.
  if (unit.declaration !== undefined) return [];
  const files = [...rendering.files.keys()];
  const chartFolders = files.filter((file) => path.basename(file) === "Chart.yaml").map((file) => path.dirname(file));
  return files.filter((file) => !chartFolders.some((folder) => isWithin(file, folder)));
}

/** Of a file that is not YAML, such as an env file, each line counts, and what it assigns. */
function readInputValues(text: string, isYaml: boolean): Value {
  const documents = isYaml ? readDocumentsAsKubectl(text).documents : [];
  return documents.length > 0
    ? documents
    : text.split("\n").flatMap((line) => [line, line.slice(line.search(/[=:]/) + 1)]);
}
