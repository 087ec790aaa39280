/** `explain`: the editor's Explain Apply Error, for a text on stdin. */

import { fileURLToPath } from "node:url";
import { decodeText } from "../../io/files/public.ts";
import { createErrorExplainer, noErrorRecognizedMessage } from "../../repositoryPlan/explain/explainErrors.ts";
import { type CheckOptions, defaultCheckOptions } from "../flags/arguments.ts";
import { applyMethodFlags, clusterFlags, inputFlags, managerFlags } from "../flags/flagGroups.ts";
import { type CliCommand, combineFlags, UsageError } from "../flags/flags.ts";
import { maskingFlags } from "../flags/maskingFlags.ts";
import { planInputs } from "../inputs/planInputs.ts";
import { exitCodes } from "../model.ts";
import { printLine } from "../terminal/printable.ts";

const sourceFlags = combineFlags(inputFlags, clusterFlags, managerFlags, applyMethodFlags, maskingFlags);

export const explainCommand: CliCommand<{ readonly sources: CheckOptions | undefined }> = {
  name: "explain",
  summary: "Explain an apply error from stdin",
  usage: "[-f PATH | -k FOLDER | --helm CHART] [flags] < ERROR",
  examples: {
    "Explain a failed pipeline": "< deploy.log",
    "Also find the source lines": "-k overlays/prod < deploy.log",
  },
  notes: "Exit codes: 0 explained, 1 no error was recognized, 2 bad usage or input.",
  flags: sourceFlags.flags,
  read(parsedFlags) {
    const inputs = [
      ...parsedFlags.positionals,
      ...["filename", "kustomize", "helm", "helmfile"].flatMap((name) => parsedFlags.list(name)),
    ];
    if (inputs.includes("-")) throw new UsageError("stdin is for the error text: give the manifests as files");
    return { sources: inputs.length === 0 ? undefined : { ...defaultCheckOptions, ...sourceFlags.read(parsedFlags) } };
  },
  async run({ sources }, environment) {
    const explainer = createErrorExplainer(decodeText(Buffer.from(await environment.stdin())));
    if (explainer === undefined) {
      printLine(environment.stderr, noErrorRecognizedMessage);
      return exitCodes.findings;
    }
    const planRun = sources && (await planInputs(sources, environment, explainer.planOptions));
    for (const plan of planRun?.plans ?? []) explainer.addPlan(plan);
    for (const { summary, advice, sources: errorSources } of explainer.explain()) {
      const locations = errorSources.map(({ uri, range, object, isCertain }) => {
        const file = uri.startsWith("file:") ? planRun?.getFileName(fileURLToPath(uri)) : uri;
        return `  ${isCertain ? "at" : "possibly at"} ${file}:${range.start.line + 1} (${object})`;
      });
      for (const line of [summary, ...locations, `  help: ${advice}`]) printLine(environment.stdout, line);
    }
    return sources !== undefined && !planRun?.isComplete ? exitCodes.usage : exitCodes.clean;
  },
};
