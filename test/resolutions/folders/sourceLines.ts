/** Finds the line on which a folder has always set a field, by editing likely lines and rendering, and edits it later. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Manifest } from "../../controllers/manifest.ts";
import { findObject, toObjectName } from "../generate/manifests.ts";
import { readAt } from "../paths.ts";
import { readFolder } from "../play/site.ts";
import { type Leaf, vary } from "./hotfixes.ts";
import { type Project, renderProject } from "./project.ts";

export interface SourceLine {
  readonly leaf: Leaf;
  readonly file: string;
  readonly index: number;
  /** The text before the value. */
  readonly lead: string;
}

const maxProbes = 3;
/** Differs from the step of a hotfix. */
const laterStep = 2;

/** Of an image, only the tag is looked for. */
function toToken({ path }: Leaf, value: Leaf["value"]): string {
  return path.at(-1) === "image" ? (String(value).split(":").at(-1) ?? "") : String(value);
}

export async function findSourceLine(
  project: Project,
  leaf: Leaf,
  options: readonly string[],
): Promise<SourceLine | undefined> {
  if (typeof leaf.value === "boolean") return undefined;
  const token = toToken(leaf, leaf.value);
  const key = String(leaf.path.at(-1)).toLowerCase();
  const candidates = Object.entries(readFolder(project.folder))
    .filter(([file]) => !file.startsWith(".git/"))
    .flatMap(([file, content]) =>
      String(content)
        .split("\n")
        .flatMap((line, index) => {
          const start = line.replace(/["']?\s*$/, "").length - token.length;
          const lead = line.slice(0, start);
          return line.startsWith(token, start) && /^[^#]*[:=] ?["']?$/.test(lead) ? { leaf, file, index, lead } : [];
        }),
    );
  const rate = ({ file, lead }: SourceLine): number =>
    2 * Number(lead.toLowerCase().includes(key)) + Number(project.command.some((word) => file.startsWith(word)));
  for (const line of candidates.toSorted((a, b) => rate(b) - rate(a)).slice(0, maxProbes)) {
    const text = readFileSync(join(project.folder, line.file));
    editSourceLine(project, line);
    const hasEffect = hasLaterValue(await renderProject(project, options), line);
    writeFileSync(join(project.folder, line.file), text);
    if (hasEffect) return line;
  }
  return undefined;
}

/** A fix may have moved the line, or given it the hotfix's value. Returns false if it has rewritten or removed it. */
export function editSourceLine(
  { folder }: Project,
  { leaf, file, index, lead }: SourceLine,
  step: number = laterStep,
): boolean {
  const lines = readFileSync(join(folder, file), "utf8").split("\n");
  const starts = [leaf.value, vary(leaf.value, 1)].map((value) => lead + toToken(leaf, value));
  const [match] = lines
    .flatMap((line, at) => starts.filter((start) => line.startsWith(start)).map((start) => ({ at, start, line })))
    .toSorted((a, b) => Math.abs(a.at - index) - Math.abs(b.at - index));
  if (match === undefined) return false;
  const edited = lead + toToken(leaf, vary(leaf.value, step)) + match.line.slice(match.start.length);
  writeFileSync(join(folder, file), lines.with(match.at, edited).join("\n"));
  return true;
}

export function hasLaterValue(objects: readonly Manifest[], { leaf }: SourceLine): boolean {
  const found = readAt(findObject(objects, toObjectName(leaf.object)), leaf.path);
  return String(found) === String(vary(leaf.value, laterStep));
}
