/**
 * Asks Git which files have CRLF only in the working tree, because of `core.autocrlf` or an attribute. It asks once for
 * each folder.
 */
import path from "node:path";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { findWorkingTree } from "../mounts.ts";
import { findLocalGit, type GitOptions } from "./git.ts";

/**
 * How Git treats a file that has CRLF line endings. With `kept`, Git commits the CRLF. With `converted`, Git commits
 * LF. With `attribute`, Git commits LF, but the `eol=crlf` attribute restores CRLF in every checkout.
 */
export type CrlfHandling = "kept" | "converted" | "attribute";

export type FindCrlfHandling = (file: string) => Promise<CrlfHandling>;

type FolderListing = (name: string) => CrlfHandling;

const gitLimits = { maxMs: 60_000, maxBytes: 64 * 1024 * 1024 };

/**
 * Creates a function that tells how Git treats a file's CRLF line endings. Answers are cached, so create a new lookup
 * when the disk changes. If git fails, the answer is "kept".
 */
export function createLineEndLookup(options: Pick<GitOptions, "roots" | "env">): FindCrlfHandling {
  const listings = new Map<string, Promise<FolderListing>>();

  async function listFolder(folder: string): Promise<FolderListing> {
    const git = findLocalGit(folder, { ...options, ...gitLimits });
    const [setting, output] = await Promise.all([
      git?.(["config", "core.autocrlf"]),
      git?.(["ls-files", "--eol", "--cached", "--others", "--exclude-standard", "-z"]),
    ]);
    if (output === undefined) return () => "kept";
    const convertsAll = /^(?:true|input|yes|on|1)$/i.test(setting?.toString().trim() ?? "");
    const infoByName = new Map<string, string>();
    for (const line of output.toString().split("\0")) {
      const tab = line.indexOf("\t");
      infoByName.set(line.slice(tab + 1).normalize(), line.slice(0, tab));
    }
    return (name) => readHandling(infoByName.get(name.normalize()) ?? "", convertsAll);
  }

  return async (file) => {
    const diskPath = findWorkingTree(file);
    const folder = path.dirname(diskPath);
    return (await getOrCompute(listings, folder, () => listFolder(folder)))(path.basename(diskPath));
  };
}

/**
 * `info` is what `git ls-files --eol` prints, such as "i/lf w/crlf attr/text=auto". Counterpart in Git: `crlf_to_git`.
 */
function readHandling(info: string, convertsAll: boolean): CrlfHandling {
  const [contents = "", attributes = ""] = info.split("attr/").map((part) => part.trim());
  if (attributes === "-text" || (attributes === "" && !convertsAll)) return "kept";
  // With automatic text detection, Git does not convert a binary file or one that was committed with CRLF.
  const isGuessed = attributes === "" || attributes.includes("text=auto");
  if (isGuessed && /i\/(?:crlf|mixed)|w\/-text/.test(contents)) return "kept";
  return attributes.includes("eol=crlf") ? "attribute" : "converted";
}
