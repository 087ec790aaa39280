/** Traces a path in an ExternalArtifact to the source that an ArtifactGenerator copies it from. Counterpart in Go: source-watcher's builder. */
import path from "node:path";
import { listAt, stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Repository } from "../../files/declarations.ts";

/** A path in one of Flux's sources. */
export interface SourcePath {
  /** As in a `sourceRef`. */
  readonly reference: Value | undefined;
  readonly path: string;
}

/** A copy operation of an ArtifactGenerator. Both paths are absolute and end with a slash. */
interface Copy {
  readonly from: string;
  readonly to: string;
  readonly alias: string;
  /** Whether the operation copies a folder with all its manifests. */
  readonly copiesFolder: boolean;
}

type Expand = (template: string) => string;

/** Resolves a path in an ExternalArtifact. Other sources are returned unchanged, as is a folder that is filtered or merged from several. */
export function traceArtifactPath(requested: SourcePath, repository: Repository): SourcePath {
  if (stringAt(requested.reference, "kind") !== "ExternalArtifact") return requested;
  for (const generator of repository.findObjects("ArtifactGenerator")) {
    for (const artifact of listAt(generator, "spec", "artifacts")) {
      const expand = matchName(stringAt(artifact, "name") ?? "", stringAt(requested.reference, "name") ?? "");
      if (expand === undefined) continue;
      const folder = toFolderPath(requested.path);
      const [copy, other] = listAt(artifact, "copy")
        .map((operation) => parseCopy(operation, expand))
        .filter(({ to }) => to.startsWith(folder) || folder.startsWith(to));
      if (copy?.copiesFolder !== true || other !== undefined) return requested;
      const reference = listAt(generator, "spec", "sources").find((source) => stringAt(source, "alias") === copy.alias);
      // A folder that holds nothing but the copied one builds to the same objects.
      return { reference, path: `.${copy.from}${folder.slice(copy.to.length)}` };
    }
  }
  return requested;
}

/** With `pathPattern`, a name such as `{app}-{env}` stands for many. Undefined unless it matches in exactly one way. */
function matchName(template: string, name: string): Expand | undefined {
  const placeholder = /\{\w+\}/g;
  const keys = template.match(placeholder) ?? [];
  if (keys.length === 0) return template === name ? (text) => text : undefined;
  if (keys.length > 3 || name.length > 63 || !/^[\w.{}-]*$/.test(template)) return undefined;
  const literals = template.split(placeholder).map((literal) => literal.replace(/[.{}]/g, "\\$&"));
  const [longest, shortest] = ["(.+)", "(.+?)"].map((group) => new RegExp(`^${literals.join(group)}$`).exec(name)?.slice(1));
  if (longest === undefined || longest.join("/") !== shortest?.join("/")) return undefined;
  const values = new Map(keys.map((key, index) => [key, longest[index]]));
  return (text) => text.replace(placeholder, (key) => values.get(key) ?? key);
}

function parseCopy(copy: Value, expand: Expand): Copy {
  const [source = "", target = ""] = ["from", "to"].map((key) => expand(stringAt(copy, key) ?? ""));
  const [alias = "", ...names] = source.slice(1).split("/");
  const takesContents = names.at(-1) === "**";
  const from = toFolderPath((takesContents ? names.slice(0, -1) : names).join("/"));
  const to = toFolderPath(target.replace(/^@artifact/, ""));
  const isFolder = !/[*?[{]|\.(?:ya?ml|json|tgz|gz)\/$/.test(from);
  const keepsManifests = textsAt(copy, "exclude").every((pattern) => /\.(?:md|txt)$/.test(pattern));
  // As with cp -r, a folder that is named without a pattern becomes a subfolder of the target.
  const isNested = isFolder && !takesContents;
  return {
    from,
    to: isNested ? toFolderPath(to + path.posix.basename(from)) : to,
    alias,
    copiesFolder: isFolder && keepsManifests && valueAt(copy, "strategy") !== "Extract",
  };
}

function toFolderPath(name: string): string {
  return path.posix.join("/", name, "/");
}
