/** Draws the histories of `--credentials`. */
import { crc32 } from "node:zlib";
import { type Random, randomFrom } from "../../world/disturbances.ts";
import type { History, ToolName } from "../model.ts";
import { cells } from "./catalog.ts";
import { credentialSubjects } from "./credentialSubjects.ts";
import { type Changes, drawHistoryWith, drawWriter, hasChance } from "./history.ts";

/** One person changes about a third of the cells of one or both objects, and the user some others. */
function drawChanges(random: Random, tool: ToolName): Changes {
  const subjects = random.pick([credentialSubjects, ...credentialSubjects.map((subject) => [subject])]);
  const candidates = cells.filter(({ place }) => subjects.includes(place.subject));
  const first = random.pick(candidates);
  const theirs = candidates.filter((cell) => cell === first || hasChance(random, 35));
  const writer = drawWriter(random, tool, "edits-by-hand", first);
  // This flag has one value, which must be theirs alone.
  const editable = candidates.filter(({ name }) => name !== "checkout.args.token");
  return {
    writers: theirs.map(({ name }) => ({ ...writer, cell: name })),
    edits: editable.filter(() => hasChance(random, 12)).map(({ name }) => name),
  };
}

export function drawCredentialHistory(seed: number, chosenTool?: ToolName): History {
  const history = drawHistoryWith(randomFrom(crc32(`credentials ${seed}`)), seed, chosenTool, drawChanges);
  return { ...history, hasCredentials: true };
}
