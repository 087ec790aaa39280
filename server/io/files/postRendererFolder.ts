/** Names the folder and the files of the Helm post-renderer that `resolve` writes for a release. */
import path from "node:path";
import { postRendererProgram } from "../../../shared/manifest/postRendererTexts.ts";

export interface PostRendererFiles {
  /**
   * A kustomization without its resource. It is not named kustomization.yaml, since tools that search the repository
   * would try to build it.
   */
  readonly patches: string;
  readonly script: string;
  /** Helm 4 links a plugin under its folder's name. With one name for all releases, it cannot be installed twice. */
  readonly plugin: string;
  readonly attributes: string;
}

export function getPostRendererFiles(folder: string): PostRendererFiles {
  return {
    patches: path.join(folder, "patches.yaml"),
    script: path.join(folder, "post-render.sh"),
    plugin: path.join(folder, "sh-plugin", "plugin.yaml"),
    attributes: path.join(folder, ".gitattributes"),
  };
}

/**
 * Returns the folder of the post-renderer that Helm runs as this program with these arguments. Undefined if it cannot
 * be one that `resolve` writes. The folder is relative if the script's path is.
 */
export function findPostRendererFolder(program: unknown, args: readonly unknown[]): string | undefined {
  const [script] = args;
  if (program !== postRendererProgram || args.length !== 1 || typeof script !== "string") return undefined;
  const folder = path.dirname(script);
  return getPostRendererFiles(folder).script === path.normalize(script) ? folder : undefined;
}

/**
 * Chooses the folder for a release: beside its last values file, or else in `fallbackFolder`, by default beside a local
 * chart. It is also named after that file, since the releases of several clusters may share a name and a folder.
 */
export function choosePostRendererFolder(
  { name, chart, values }: { readonly name: string; readonly chart: string; readonly values: readonly unknown[] },
  fallbackFolder: string | undefined = path.isAbsolute(chart) ? path.dirname(chart) : undefined,
): string | undefined {
  const valuesFile = values
    .filter((source) => typeof source === "string")
    .findLast((file) => path.isAbsolute(file) && !/^\/(?:dev|proc)\//.test(file));
  const parent = valuesFile === undefined ? fallbackFolder : path.dirname(valuesFile);
  const words = [name, ...path.parse(valuesFile ?? "").name.split(/[-_.]/)].filter((word) => word !== "values");
  const extraWords = words.filter((word) => word !== "" && !`-${name}-`.includes(`-${word}-`));
  return parent && path.join(parent, [name, ...extraWords, "post-renderer"].join("-").replace(/[^\w.-]/g, "_"));
}
