/**
 * Plays a round on one folder. It makes hotfixes, keeps them by the product's choices, deploys, and then edits the
 * sources where the fields were always set, and beside them.
 */

import type { Manifest } from "../../controllers/manifest.ts";
import { findObject, isSameObject, toObjectName } from "../generate/manifests.ts";
import { describeChange, judgeConsequences, listChanges } from "../judge/differences.ts";
import type { Field, Finding, Intent, ResolveReport } from "../model.ts";
import { overlaps, printPath } from "../paths.ts";
import { readObjects, toContent } from "../play/objects.ts";
import { expandSharedParts } from "../play/sharedParts.ts";
import { deployOrThrow, followSteps, type Game, isOf, makeHotfixes, renderDrawnObjects } from "./game.ts";
import { describeHotfix, type Hotfix, hasHotfix, type Leaf, listLeaves } from "./hotfixes.ts";
import { askProduct, commitEarlier, deployProject, runIn, runProductOn } from "./project.ts";
import { editSourceLine, findSourceLine, hasLaterValue, type SourceLine } from "./sourceLines.ts";

export async function playRound(game: Game, name: string): Promise<void> {
  const { project, random, tally, options } = game;
  const objects = await renderDrawnObjects(game);
  const readLive = (): Promise<readonly Manifest[]> => readObjects(project.stage.cluster, objects);
  const hotfixes = await makeHotfixes(game, objects, name);
  const lines = await findLinesToEdit(game, hotfixes);
  const { fields } = expandSharedParts(await askProduct<ResolveReport>(project, ["resolve"], options));
  const unlisted = await findUnlistedChoices(game, fields);
  const choices = fields.flatMap((field) => {
    const offered = (intent: Intent): boolean =>
      field.resolutions.some((one) => one.intent === intent) || (intent === "take-theirs" && unlisted.includes(field));
    const keeping = (["take-theirs", "merge"] as const).find(offered);
    // What the server changes along with a hotfix, such as a default, is not the user's to keep.
    const own = hotfixes.filter((hotfix) => isOf(hotfix, field));
    tally.hotfixes += own.length;
    if (keeping === undefined) {
      tally.byHand += own.length;
      tally.lines.push(...own.map((hotfix) => `by hand: ${describeHotfix(hotfix)}`));
    }
    const intent = keeping && offered("leave") && random.below(5) === 0 ? "leave" : (keeping ?? "keep-mine");
    return offered(intent) ? { field, intent } : [];
  });
  const flags = choices.map(({ field, intent }) => `--choose=${field.id}=${intent}`);
  const before = await readLive();
  // A report masks what may be secret, so the product writes the files itself.
  const { steps, consequences } = await askProduct<ResolveReport>(project, ["resolve", "--write", ...flags], options);
  const fixCount = choices.filter(({ intent }) => intent !== "keep-mine").length;
  tally.fixes += fixCount;
  await deployOrThrow(game, await followSteps(game, steps), "apply-fails");
  const after = await readLive();
  await commitEarlier(project);
  await deployOrThrow(game, [], "next-apply-fails");
  const next = await readLive();
  const failures = before.map(toObjectName).flatMap((object) => {
    const [first, second, third] = [before, after, next]
      .map((all) => findObject(all, object))
      .map((one) => one && toContent(one));
    const announced = consequences.filter((one) => isSameObject(one.object, object));
    // A removal leaves no manager, so the apply undoes it without a choice.
    const isUnlisted = hotfixes.some(
      (hotfix) => isSameObject(toObjectName(hotfix.object), object) && !fields.some((field) => isOf(hotfix, field)),
    );
    return [
      ...(isUnlisted && announced.length === 0 ? [] : judgeConsequences(first, second, announced)),
      ...listChanges(second, third).map((change) => ({ kind: "next-apply-changes", text: describeChange(change) })),
    ];
  });
  const lost = hotfixes.filter(
    (hotfix) =>
      choices.some(({ field, intent }) => intent !== "keep-mine" && isOf(hotfix, field)) &&
      !hasHotfix(findObject(next, toObjectName(hotfix.object)), hotfix),
  );
  tally.lines.push(
    ...failures.map(({ kind, text }) => `${kind}: ${text}`),
    ...lost.map((hotfix) => `intent-not-met: ${describeHotfix(hotfix)}`),
  );
  if (failures.length + lost.length === 0) tally.fixesAsPromised += fixCount;
  const isLeft = ({ leaf }: SourceLine): boolean =>
    choices.some(({ field, intent }) => intent === "leave" && isOf(leaf, field));
  await playLaterEdits(
    game,
    lines.filter((line) => !isLeft(line)),
    readLive,
  );
}

/** A menu leaves out a post-renderer beside a lighter choice, and `--choose` can still ask for it. */
async function findUnlistedChoices({ project, options }: Game, fields: readonly Field[]): Promise<readonly Field[]> {
  const found: Field[] = [];
  for (const field of fields) {
    const intents = field.resolutions.map(({ intent }) => intent);
    if (intents.includes("take-theirs") || !intents.includes("leave")) continue;
    const { code } = await runProductOn(project, ["resolve", `--choose=${field.id}=take-theirs`], options);
    if (code <= 1) found.push(field);
  }
  return found;
}

/** The lines of the changed scalars, and that of one scalar beside a hotfix. */
async function findLinesToEdit(
  { project, random, options }: Game,
  hotfixes: readonly Hotfix[],
): Promise<readonly SourceLine[]> {
  const leaves = [...new Set(hotfixes.map(({ object }) => object))].flatMap(listLeaves);
  const isHit = (leaf: Leaf, { object, path }: Hotfix): boolean =>
    leaf.object === object && overlaps(printPath(leaf.path), printPath(path));
  // A raised number or tag is valid, whereas most words come from a fixed set.
  const editable = leaves.filter(({ value }) => /\d/.test(String(value)));
  const changed = editable.filter((leaf) => hotfixes.some((hotfix) => hotfix.kind === "change" && isHit(leaf, hotfix)));
  const beside = random.shuffled(editable.filter((leaf) => !hotfixes.some((hotfix) => isHit(leaf, hotfix))));
  const lines: SourceLine[] = [];
  for (const leaf of [...changed, ...beside.slice(0, 1)]) {
    const line = await findSourceLine(project, leaf, options);
    if (line !== undefined) lines.push(line);
  }
  return lines;
}

/** Each edit must arrive, unless `check` has warned of it. Afterwards the edits are taken back. */
async function playLaterEdits(
  game: Game,
  lines: readonly SourceLine[],
  readLive: () => Promise<readonly Manifest[]>,
): Promise<void> {
  const { project, tally, options } = game;
  const edited = lines.filter((line) => editSourceLine(project, line));
  if (edited.length === 0) return;
  const { findings } = await askProduct<{ findings: readonly (Finding & { readonly file: string })[] }>(
    project,
    ["check"],
    options,
  );
  const alarms = findings.filter(({ severity }) => severity === "error" || severity === "warning");
  const error = await deployProject(project, options);
  const live = await readLive();
  for (const line of edited) {
    const path = printPath(line.leaf.path);
    const isWarned = alarms.some(({ code, file, path: other, severity }) =>
      error !== undefined
        ? severity === "error"
        : code === "stale-patch"
          ? file === line.file || file.endsWith("/patches.yaml")
          : other !== undefined && other !== "" && overlaps(other, path),
    );
    tally.laterEdits++;
    if (hasLaterValue(live, line)) tally.arrived++;
    else if (isWarned) tally.warned++;
    else tally.lines.push(`later-edit-lost: ${line.file}:${line.index + 1}, for ${path} ${error ?? ""}`);
  }
  await runIn(project, ["git", "checkout", "."]);
  await deployOrThrow(game, [], "source-edit-lost");
}
