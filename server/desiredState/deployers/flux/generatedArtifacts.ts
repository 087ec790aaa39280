/**
 * Traces a path in an ExternalArtifact to the source that an ArtifactGenerator copies it from. Counterpart in Go:
 * source-watcher's builder.
 */
import path from "node:path";
import { listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { Repository } from "../../../io/files/public.ts";

/** A path in one of Flux's sources. */
export interface PathInFluxSource {
  /** The reference to the Flux source, in the form of a `sourceRef`. */
  readonly reference: Value | undefined;
  readonly path: string;
}

/** A copy operation of an ArtifactGenerator. Both paths are absolute and end with a slash. */
interface CopyOperation {
  readonly sourcePath: string;
  readonly targetPath: string;
  readonly sourceAlias: string;
  /** Whether the operation copies a folder with all its manifests. */
  readonly copiesFolder: boolean;
}

type PlaceholderExpander = (template: string) => string;

/**
 * Resolves a path in an ExternalArtifact to the source that it is copied from. The path is returned unchanged for any
 * other kind of source, and for a folder that is a filtered copy or is merged from several copies.
 */
export function traceArtifactPath(requestedPath: PathInFluxSource, repository: Repository): PathInFluxSource {
  if (stringAt(requestedPath.reference, "kind") !== "ExternalArtifact") return requestedPath;
  for (const generator of repository.findObjects("ArtifactGenerator")) {
    for (const artifact of listAt(generator, "spec", "artifacts")) {
      const expandPlaceholders = matchArtifactName(
        stringAt(artifact, "name") ?? "",
        stringAt(requestedPath.reference, "name") ?? "",
      );
      if (expandPlaceholders === undefined) continue;
      const folder = toFolderPath(requestedPath.path);
      const [copyOperation, overlappingCopy] = listAt(artifact, "copy")
        .map((operation) => parseCopyOperation(operation, expandPlaceholders))
        .filter(({ targetPath }) => targetPath.startsWith(folder) || folder.startsWith(targetPath));
      if (copyOperation?.copiesFolder !== true || overlappingCopy !== undefined) return requestedPath;
      const reference = listAt(generator, "spec", "sources").find(
        (source) => stringAt(source, "alias") === copyOperation.sourceAlias,
      );
      // The requested folder may be a parent of the copy's target. It then holds nothing but that copy, so it builds to
      // the same objects as the copy's source.
      return { reference, path: `.${copyOperation.sourcePath}${folder.slice(copyOperation.targetPath.length)}` };
    }
  }
  return requestedPath;
}

/**
 * Matches a name against an artifact name template such as `{app}-{env}` (used with `pathPattern`). Returns a function
 * that fills in the placeholders; undefined unless there is exactly one match.
 */
function matchArtifactName(template: string, name: string): PlaceholderExpander | undefined {
  const placeholderPattern = /\{\w+\}/g;
  const placeholders = template.match(placeholderPattern) ?? [];
  if (placeholders.length === 0) return template === name ? (text) => text : undefined;
  if (placeholders.length > 3 || name.length > 63 || !/^[\w.{}-]*$/.test(template)) return undefined;
  const literals = template.split(placeholderPattern).map((literal) => literal.replace(/[.{}]/g, "\\$&"));
  const capture = (group: string): readonly string[] | undefined =>
    new RegExp(`^${literals.join(group)}$`).exec(name)?.slice(1);
  const greedyCaptures = capture("(.+)");
  const lazyCaptures = capture("(.+?)");
  if (greedyCaptures === undefined || greedyCaptures.join("/") !== lazyCaptures?.join("/")) return undefined;
  const valuesByPlaceholder = new Map(placeholders.map((key, index) => [key, greedyCaptures[index]]));
  return (text) => text.replace(placeholderPattern, (key) => valuesByPlaceholder.get(key) ?? key);
}

function parseCopyOperation(copy: Value, expandPlaceholders: PlaceholderExpander): CopyOperation {
  const source = expandPlaceholders(stringAt(copy, "from") ?? "");
  const target = expandPlaceholders(stringAt(copy, "to") ?? "");
  const [alias = "", ...pathSegments] = source.slice(1).split("/");
  const copiesContentsOnly = pathSegments.at(-1) === "**";
  const sourcePath = toFolderPath((copiesContentsOnly ? pathSegments.slice(0, -1) : pathSegments).join("/"));
  const targetPath = toFolderPath(target.replace(/^@artifact/, ""));
  const isFolder = !/[*?[{]|\.(?:ya?ml|json|tgz|gz)\/$/.test(sourcePath);
  const keepsManifests = stringsAt(copy, "exclude").every((pattern) => /\.(?:md|txt)$/.test(pattern));
  // As with cp -r, a folder that is named without a pattern becomes a subfolder of the target.
  const isNested = isFolder && !copiesContentsOnly;
  return {
    sourcePath,
    targetPath: isNested ? toFolderPath(targetPath + path.posix.basename(sourcePath)) : targetPath,
    sourceAlias: alias,
    copiesFolder: isFolder && keepsManifests && valueAt(copy, "strategy") !== "Extract",
  };
}

function toFolderPath(name: string): string {
  return path.posix.join("/", name, "/");
}
