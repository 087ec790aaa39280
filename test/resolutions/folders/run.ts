/** Plays the folders of `--folder` one after the other, and prints their figures. */
import { printShare } from "../../controllers/report.ts";
import type { Stage } from "../play/site.ts";
import { playFolder, type Tally } from "./game.ts";
import { playRound } from "./play.ts";
import { createProject } from "./project.ts";
import { playSequence } from "./sequences.ts";

interface FolderOptions {
  readonly seed: number;
  readonly rounds: number;
  readonly playsSequences: boolean;
}

/** Each argument is a folder, a colon and the command that deploys it. Returns the exit code. */
export async function playFolders(
  stage: Stage,
  folders: readonly string[],
  { seed, rounds, playsSequences }: FolderOptions,
): Promise<number> {
  const tallies: Tally[] = [];
  for (const [index, argument] of folders.entries()) {
    const [source = "", ...command] = argument.split(": ");
    const project = await createProject(stage, source, command.join(": "), `folder-${index + 1}`);
    const tally = await playFolder(project, seed + index, rounds, playsSequences ? playSequence : playRound);
    const lines = tally.lines.map((line) => `  ${line.replace(/\s+/g, " ").slice(0, 400)}`);
    console.log([argument, ...lines, ...describeTallies([tally]).map((line) => `  ${line}`)].join("\n"));
    tallies.push(tally);
  }
  console.log([`Folders: ${folders.length}`, ...describeTallies(tallies)].join("\n"));
  return tallies.some(({ lines, byHand }) => lines.length > byHand) ? 1 : 0;
}

function describeTallies(tallies: readonly Tally[]): readonly string[] {
  const sum = (key: Exclude<keyof Tally, "lines">): number => tallies.reduce((total, tally) => total + tally[key], 0);
  return [
    `Fixes as promised: ${printShare(sum("fixesAsPromised"), sum("fixes"))}`,
    `Later edits that arrived or were warned of: ${printShare(sum("arrived") + sum("warned"), sum("laterEdits"))}, ${sum("warned")} warned`,
    `Hotfixes that could only be kept by hand: ${printShare(sum("byHand"), sum("hotfixes"))}`,
  ];
}
