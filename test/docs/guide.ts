/**
 * Plays a guide: a page of docs/ that has a folder of the same name in docs/examples. Its code blocks are steps, in
 * order:
 *
 * - `console`: commands after `$ `, each followed by its output.
 * - `diff` that starts with `--- FILE`: an edit that the reader makes.
 * - `yaml` that starts with `# FILE`: lines that the file must have at that point.
 *
 * The saved objects `live/N.yaml` are the cluster as our commands saw it. N grows whenever another program has run in
 * between.
 */
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

export const docsFolder: string = path.resolve(import.meta.dirname, "../../docs");

export interface Step {
  readonly command: string;
  /** The output that the page shows now. */
  readonly output: string;
  /** The file with the live objects, if the command is one of ours and can run against saved objects. */
  readonly liveFile: string | undefined;
}

export function listGuides(): readonly string[] {
  const entries = readdirSync(path.join(docsFolder, "examples"), { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

export const getPageFile = (guide: string): string => path.join(docsFolder, `${guide}.md`);
export const getLiveFolder = (guide: string): string => path.join(docsFolder, "examples", guide, "live");

export function copyExample(guide: string, folder: string): void {
  cpSync(path.dirname(getLiveFolder(guide)), folder, {
    recursive: true,
    filter: (file) => file !== getLiveFolder(guide),
  });
}

/** Carries out the steps in `folder`, and returns the page with the output that `run` gave for each command. */
export async function playGuide(guide: string, folder: string, run: (step: Step) => Promise<string>): Promise<string> {
  let stateNumber = 0;
  let mayHaveChanged = true;

  async function playCommands(transcript: string): Promise<string> {
    let played = "";
    for (const entry of transcript.split(/^\$ /m).slice(1)) {
      const [command = "", ...lines] = entry.split("\n");
      const isOurs = command.startsWith("kubectl ownership ") && !command.includes("--watch");
      if (isOurs && mayHaveChanged) stateNumber++;
      mayHaveChanged = !isOurs;
      const liveFile = isOurs ? path.join(getLiveFolder(guide), `${stateNumber}.yaml`) : undefined;
      played += `$ ${command}\n${shortenOutput(await run({ command, output: lines.join("\n"), liveFile }))}`;
    }
    return played;
  }

  let page = "";
  for (const part of readFileSync(getPageFile(guide), "utf8").split(/^(```\w+\n.*?^```$)/ms)) {
    const [, language, content = ""] = /^```(\w+)\n(.*)```$/s.exec(part) ?? [];
    if (language === "diff" && content.startsWith("--- ")) applyEdit(folder, content);
    if (language === "yaml" && /^# \S+\n/.test(content)) requireExcerpt(folder, content);
    page += language === "console" ? `\`\`\`console\n${await playCommands(content)}\`\`\`` : part;
  }
  return page;
}

/** Leaves out what would bury the message: the general advice after kubectl's conflicts. */
function shortenOutput(output: string): string {
  return output.replace(/^Please review the fields above.*?#conflicts$/ms, "…");
}

function applyEdit(folder: string, diff: string): void {
  const [header = "", ...lines] = diff.trimEnd().split("\n");
  const file = path.join(folder, header.slice("--- ".length));
  const joinLinesWithout = (sign: string): string =>
    lines.flatMap((line) => (line.startsWith(sign) ? [] : `${line.slice(1)}\n`)).join("");
  const before = joinLinesWithout("+");
  const after = joinLinesWithout("-");
  const text = readFileSync(file, "utf8");
  if (!text.includes(before)) throw new Error(`This edit does not fit its file:\n${diff}`);
  writeFileSync(
    file,
    text.replace(before, () => after),
  );
}

function requireExcerpt(folder: string, excerpt: string): void {
  const [header = "", ...lines] = excerpt.split("\n");
  const text = readFileSync(path.join(folder, header.slice("# ".length)), "utf8");
  if (!text.includes(lines.join("\n"))) throw new Error(`The file does not have these lines:\n${excerpt}`);
}
