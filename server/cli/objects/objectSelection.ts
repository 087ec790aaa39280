/** Reads which live objects a command line selects, in the forms of `kubectl get`. */
import { isValidLabelSelector, matchesLabelSelector } from "../../../shared/manifest/labelSelector.ts";
import { selectorFlags } from "../flags/flagGroups.ts";
import { type ParsedFlags, UsageError } from "../flags/flags.ts";

export type ObjectSelection =
  /** Each reference is TYPE/NAME. */
  | { readonly by: "name"; readonly references: readonly string[] }
  | { readonly by: "type"; readonly types: readonly string[]; readonly selector: string | undefined }
  | { readonly by: "file"; readonly inputs: readonly string[]; readonly selector: string | undefined };

export function readObjectSelection(parsedFlags: ParsedFlags): ObjectSelection {
  const { positionals } = parsedFlags;
  const inputs = parsedFlags.list("filename");
  const selector = readSelector(parsedFlags);
  const [first, ...names] = positionals;
  if (first === undefined && inputs.length === 0 && selector !== undefined)
    throw new UsageError("-l needs a type, as in deployments -l app=web");
  if ((first === undefined) === (inputs.length === 0)) throw new UsageError("give either TYPE/NAME or -f FILE");
  if (first === undefined) return { by: "file", inputs, selector };
  const types = first.split(",");
  if (names.length === 0 && !first.includes("/")) return { by: "type", types, selector };
  if (selector !== undefined) throw new UsageError("give either names or -l");
  if (positionals.every((argument) => argument.includes("/"))) return { by: "name", references: positionals };
  if (positionals.some((argument) => argument.includes("/")))
    throw new UsageError("write either TYPE NAME NAME or TYPE/NAME TYPE/NAME, not a mix of both");
  return { by: "name", references: types.flatMap((type) => names.map((name) => `${type}/${name}`)) };
}

function readSelector(parsedFlags: ParsedFlags): string | undefined {
  const { selector } = selectorFlags.read(parsedFlags);
  if (selector === undefined) return undefined;
  if (!isValidLabelSelector(selector))
    throw new UsageError(
      `invalid value "${selector}" for --selector: write it as app=web,tier!=db or 'app in (web,api)'`,
    );
  const isForFiles = ["filename", "live"].some((name) => parsedFlags.list(name).length > 0);
  if (isForFiles && matchesLabelSelector(selector, null) === undefined)
    throw new UsageError("only a cluster compares labels with < and >: use =, !=, in or notin for files");
  return selector;
}
