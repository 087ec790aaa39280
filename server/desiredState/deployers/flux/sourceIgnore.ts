/** The files that source-controller leaves out of its artifact. Counterpart in Go: Flux's pkg/sourceignore. */
import path from "node:path";
import type { Glob } from "../../../../shared/manifest/glob.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import {
  isWithin,
  listFolderAndAncestors,
  type SourceExclusion,
  toRelativePath,
  toSlashes,
} from "../../../io/files/public.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { RenderError } from "../../render/model.ts";
import { throwRenderErrorAt } from "../../render/refusals.ts";
import type { UnitWorkspace } from "../discovery.ts";
import { parsePathGlob } from "../globs.ts";

interface IgnoreRule {
  readonly folder: string;
  readonly line: string;
  /** Undefined if the pattern is not supported. */
  readonly glob: Glob | undefined;
  readonly matchesFoldersOnly: boolean;
  readonly isNegated: boolean;
}

/** Those of Flux's default exclusions that can match YAML. They hold only while the source has no pattern of its own. */
const defaultIgnorePatterns = [
  ...[".github/", ".circleci/", ".travis.yml", ".gitlab-ci.yml", "appveyor.yml", ".drone.yml", "cloudbuild.yaml"],
  ...["codeship-services.yml", "codeship-steps.yml", ".goreleaser.yml", ".sops.yaml", ".flux.yaml"],
];
const maxIgnoreRules = 1_000;
const listingAdvice = "List its manifests in a kustomization.yaml";

export interface IgnoreMatcher {
  /** For a scan of a folder, whose result depends on every pattern. Throws if one is not supported. */
  isIgnored(file: string): Promise<boolean>;
  /**
   * For the files that a kustomization lists. It follows the supported patterns, so that a unit which scans no folder
   * is still checked, and excludes no file that an unsupported one may take back in.
   */
  readonly exclusion: SourceExclusion;
}

/**
 * Decides whether Flux excludes a file from its artifact. `specIgnore` is the source's `spec.ignore`, which overrides
 * `.sourceignore` files.
 */
export function createIgnoreMatcher(
  sourceRoot: string,
  specIgnore: string,
  errorLocation: LocatedValue,
  workspace: UnitWorkspace,
): IgnoreMatcher {
  const rulesByFolder = new Map<string, Promise<readonly IgnoreRule[]>>();
  async function readOwnRules(folder: string): Promise<readonly IgnoreRule[]> {
    const text = await workspace.readText(path.join(folder, ".sourceignore"), sourceRoot);
    return text === undefined ? [] : parseRules(text, folder);
  }
  const loadRules = (folder: string): Promise<readonly IgnoreRule[]> =>
    getOrCompute(rulesByFolder, folder, async () => [
      ...(folder === sourceRoot || folder === path.dirname(folder) ? [] : await loadRules(path.dirname(folder))),
      ...(await readOwnRules(folder)),
    ]);
  const defaultRules = parseRules(defaultIgnorePatterns.join("\n"), sourceRoot);
  const specRules = parseRules(specIgnore, sourceRoot);
  const listRules = async (file: string): Promise<readonly IgnoreRule[]> => [
    ...(await loadRules(path.dirname(file))),
    ...specRules,
  ];

  /** Flux collects the patterns of all folders, so one that lies far from the file also ends the defaults. */
  async function hasRulesElsewhere(): Promise<boolean> {
    const { top, listAllFiles } = workspace.repository;
    const names = sourceRoot === top ? await listAllFiles() : [];
    for (const name of names.filter((candidate) => path.posix.basename(candidate) === ".sourceignore"))
      if ((await readOwnRules(path.dirname(path.join(top, name)))).length > 0) return true;
    return false;
  }

  async function isSurelyIgnored(file: string): Promise<boolean> {
    const rules = await listRules(file);
    if (rules.length === 0)
      return defaultRules.some((rule) => ruleMatchesFile(rule, file)) && !(await hasRulesElsewhere());
    if (rules.length > maxIgnoreRules)
      throwRenderErrorAt(errorLocation, `its source has more than ${maxIgnoreRules} ignore patterns`, listingAdvice);
    const mayDecide = (rule: IgnoreRule): boolean => (rule.glob ? ruleMatchesFile(rule, file) : rule.isNegated);
    return rules.findLast(mayDecide)?.isNegated === false;
  }

  return {
    async isIgnored(file) {
      const pattern = (await listRules(file)).find(({ glob }) => glob === undefined)?.line.slice(0, 60);
      if (pattern !== undefined)
        throwRenderErrorAt(errorLocation, `the ignore pattern ${pattern} is not supported`, listingAdvice);
      return isSurelyIgnored(file);
    },
    exclusion: {
      origin: ".sourceignore or the source's ignore patterns",
      async excludes(file) {
        // The matcher itself reads `.sourceignore` through the read policy, and must not wait for its own result.
        if (path.basename(file) === ".sourceignore" || !isWithin(path.dirname(file), sourceRoot)) return false;
        return isSurelyIgnored(file).catch((error: unknown) => {
          if (error instanceof RenderError) return false;
          throw error;
        });
      },
    },
  };
}

/**
 * Whether a rule matches the file or one of its parent folders. Unlike in Git, a later pattern can re-include a file
 * whose folder is excluded.
 */
function ruleMatchesFile({ folder, glob, matchesFoldersOnly }: IgnoreRule, file: string): boolean {
  const candidatePaths = listFolderAndAncestors(toRelativePath(folder, file)).slice(matchesFoldersOnly ? 1 : 0, -1);
  return candidatePaths.some((name) => glob?.test(toSlashes(name)));
}

function parseRules(text: string, folder: string): readonly IgnoreRule[] {
  const lines = text.split("\n").map((line) => line.trimEnd());
  return lines
    .filter((line) => line !== "" && !line.startsWith("#"))
    .map((line) => {
      const pattern = line.replace(/^!|\/$/g, "");
      const glob = pattern.includes("{")
        ? undefined
        : parsePathGlob(pattern.includes("/") ? pattern.replace(/^\//, "") : `**/${pattern}`);
      return { folder, line, glob, matchesFoldersOnly: line.endsWith("/"), isNegated: line.startsWith("!") };
    });
}
