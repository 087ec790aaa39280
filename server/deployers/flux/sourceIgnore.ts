/** The files that source-controller leaves out of its artifact. Counterpart in Go: Flux's pkg/sourceignore. */
import path from "node:path";
import type { Glob } from "../../../shared/manifest/glob.ts";
import { getOrCompute } from "../../common/maps.ts";
import { listFolderAndAncestors, toSlashes } from "../../files/findFiles.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { refuseAt } from "../../render/refusals.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { parsePathGlob } from "../globs.ts";

interface IgnoreRule {
  readonly folder: string;
  readonly glob: Glob;
  readonly foldersOnly: boolean;
  readonly isNegated: boolean;
}

/** Those of Flux's default exclusions that can match YAML. */
const defaultPatterns = [
  ...[".github/", ".circleci/", ".travis.yml", ".gitlab-ci.yml", "appveyor.yml", ".drone.yml", "cloudbuild.yaml"],
  ...["codeship-services.yml", "codeship-steps.yml", ".goreleaser.yml", ".sops.yaml", ".flux.yaml"],
];
const maxRules = 1_000;

/** `specIgnore`: the source's `spec.ignore`, which wins over `.sourceignore` files. */
export function createIgnoreTest(
  top: string,
  specIgnore: string,
  at: LocatedValue,
  workspace: UnitWorkspace,
): (file: string) => Promise<boolean> {
  const byFolder = new Map<string, Promise<readonly IgnoreRule[]>>();
  const loadRules = (folder: string): Promise<readonly IgnoreRule[]> =>
    getOrCompute(byFolder, folder, async () => [
      ...(folder === top || folder === path.dirname(folder) ? [] : await loadRules(path.dirname(folder))),
      ...parseRules((await workspace.readText(path.join(folder, ".sourceignore"), top)) ?? "", folder, at),
    ]);
  const [defaults, fromSpec] = [parseRules(defaultPatterns.join("\n"), top, at), parseRules(specIgnore, top, at)];
  return async (file) => {
    const rules = [...defaults, ...(await loadRules(path.dirname(file))), ...fromSpec];
    if (rules.length > maxRules)
      refuseAt(at, `its source has more than ${maxRules} ignore patterns`, "List its manifests in a kustomization.yaml");
    return rules.findLast((rule) => matches(rule, file))?.isNegated === false;
  };
}

/** Unlike in Git, a later pattern can bring back a file whose folder is excluded. */
function matches({ folder, glob, foldersOnly }: IgnoreRule, file: string): boolean {
  const names = listFolderAndAncestors(path.relative(folder, file)).slice(foldersOnly ? 1 : 0, -1);
  return names.some((name) => glob.test(toSlashes(name)));
}

function parseRules(text: string, folder: string, at: LocatedValue): readonly IgnoreRule[] {
  const lines = text.split("\n").map((line) => line.trimEnd());
  return lines
    .filter((line) => line !== "" && !line.startsWith("#"))
    .map((line) => {
      const pattern = line.replace(/^!|\/$/g, "");
      const glob = pattern.includes("{") ? undefined : parsePathGlob(pattern.includes("/") ? pattern.replace(/^\//, "") : `**/${pattern}`);
      if (glob === undefined)
        refuseAt(at, `the ignore pattern ${line.slice(0, 60)} is not supported`, "List its manifests in a kustomization.yaml");
      return { folder, glob, foldersOnly: line.endsWith("/"), isNegated: line.startsWith("!") };
    });
}
