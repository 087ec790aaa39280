/** Parses the files of a dump, and names what in them is not used. */

import { hasServerMetadata, readSavedDocuments, type SavedDocuments } from "../../../shared/manifest/savedDocuments.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import { describePartlyUnreadable } from "./inputs.ts";

export interface SavedContent extends SavedDocuments {
  readonly input: InputFileText;
  readonly hasSkippedManifests?: boolean;
}

export function parseSavedFile(input: InputFileText): SavedContent {
  return { input, ...readSavedDocuments(input.text) };
}

/** Parses the files of `--live`. Without `-R` nobody asked for the subfolders, so only exports count there. */
export function parseLiveFiles(inputs: readonly InputFileText[], recursive = false): readonly SavedContent[] {
  return inputs.map(parseSavedFile).map((content) => {
    if (recursive || content.input.isInNamedFolder !== false) return content;
    const objects = content.objects.filter(hasServerMetadata);
    return { ...content, objects, hasSkippedManifests: objects.length < content.objects.length };
  });
}

export function describeSyntaxErrors(contents: readonly SavedContent[], level: "error" | "warning"): readonly string[] {
  return contents.flatMap(({ input, syntaxError }) =>
    syntaxError === undefined ? [] : `${level}: ${describePartlyUnreadable(input.name, syntaxError)}`,
  );
}

export function describeSkippedDocuments(contents: readonly SavedContent[]): readonly string[] {
  const warn = (subject: string, files: readonly SavedContent[]): readonly string[] =>
    files.length === 0 ? [] : [`warning: skipped ${subject} in ${formatList(files.map(({ input }) => input.name))}`];
  return [
    ...warn(
      "what lacks an apiVersion, a kind or a name",
      contents.filter(({ otherCount }) => otherCount > 0),
    ),
    ...warn(
      "what was not exported from a cluster",
      contents.filter(({ hasSkippedManifests }) => hasSkippedManifests),
    ),
  ];
}
