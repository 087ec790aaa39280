/**
 * `npm run pictures` makes the pictures of docs/pictures again: the icon is drawn, the others are taken in the real
 * editor by the suites pictures.ts and changes.ts of test/editor/suites. To be run after what they show has changed.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import process from "node:process";
import { drawIcon } from "./icon.ts";
import { type Area, crop, decodePng, encodePng, type Frame, type Picture } from "./pictureFiles.ts";

const root = path.resolve(import.meta.dirname, "..");
const folder = path.join(root, "docs/pictures");

/** The steps of the walkthrough. */
const steps = ["sample", "why", "preview", "owners"];
/**
 * The frames of the README's animation, in milliseconds: a squiggle with its choices, its reason, the light bulb, Remove's
 * result, and a hover. A viewer that plays no animation shows only the first.
 */
const story = { sample: 3000, why: 4500, solve: 4000, removed: 2500, hover: 3500 };
/** The left editor, in a window of 1,280 by 800 at two pixels each. */
const area: Area = { x: 22, y: 76, width: 1716, height: 1046 };

/** Ends between two lines of the diff. */
const previewArea: Area = { ...area, height: 1032 };

/** The side bar and the editor beside it. */
const changesArea: Area = { x: 0, y: 0, width: 2260, height: 800 };

/** The right editor group. */
const reviewArea: Area = { x: 1284, y: 76, width: 1266, height: 1454 };

const shot = (name: string, part = area): Picture =>
  crop(decodePng(readFileSync(path.join(root, `out/screenshots/${name}.png`))), part);
const save = (name: string, frames: readonly Frame[]): void =>
  writeFileSync(path.join(folder, `${name}.png`), encodePng(frames));

mkdirSync(folder, { recursive: true });
save("icon", [drawIcon()]);
const runnerArgs = ["pictures", "changes", ...process.argv.slice(2)];
execFileSync(process.execPath, [path.join(root, "test/editor/run.ts"), ...runnerArgs], { stdio: "inherit" });
for (const step of steps)
  for (const name of [`${step}-light`, `${step}-dark`])
    save(name, [shot(name, step === "preview" ? previewArea : area)]);
save("changes-light", [shot("changes-light", changesArea)]);
save("review-light", [shot("review-light", reviewArea)]);
save(
  "story",
  Object.entries(story).map(([name, milliseconds]) => ({ ...shot(`${name}-dark`), milliseconds })),
);
