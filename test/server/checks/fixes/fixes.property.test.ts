/**
 * Makes the offered fixes in a session, for every recorded manifest and for seeded edits of it, and reads the findings
 * again. The session shares no code with the simulation that chose the fixes, apart from the rules.
 *
 * @module-tag nightly
 * @module-tag slow
 */

import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, onTestFinished, test } from "vitest";
import type { FileFinding, ObjectFinding } from "../../../../server/applyPlan/types/findings.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { cases, has, readCase, sessionOf } from "../../../cases/page.ts";
import { editsOf, listMenu, listOptions } from "../../../support/menu.ts";
import { type SessionFixture, startSession } from "../../../support/session.ts";

const applies = path.resolve(import.meta.dirname, "../../../data/applies");
const uri = "manifest.yaml";

interface Recorded {
  readonly name: string;
  readonly text: string;
  start(): SessionFixture;
}

const recorded: readonly Recorded[] = [
  ...cases.map((name) => ({
    name,
    text: readCase(name, has(name, uri) ? uri : "manifest.json"),
    start: () => sessionOf(name),
  })),
  ...readdirSync(applies).map((name) => {
    const read = (file: string): string => readFileSync(path.join(applies, name, file), "utf8");
    return {
      name,
      text: read(uri),
      start: () => startSession({ "live/live.yaml": read("live.yaml") }, { debounceMs: 0 }),
    };
  }),
];

/** What users do to a line: change the value, quote it, mistype the key, repeat it, delete it. */
const lineEdits: readonly ((line: string) => string)[] = [
  (line) => line.replace(/(\w)(["']?)$/, "$17$2"),
  (line) => line.replace(/: (\w+)$/, ': "$1"'),
  (line) => line.replace(/\w: /, ": "),
  (line) => `${line}\n${line}`,
  () => "",
];

async function variantsOf(text: string, seed: number): Promise<readonly string[]> {
  const lines = text.split("\n");
  const edit = fc.tuple(fc.noBias(fc.nat(lines.length - 1)), fc.constantFrom(...lineEdits));
  return (await fc.sample(fc.array(edit, { minLength: 1, maxLength: 3 }), { seed, numRuns: 5 })).map((edits) => {
    const byLine = new Map(edits);
    return lines.map((line, index) => byLine.get(index)?.(line) ?? line).join("\n");
  });
}

let fixesMade = 0;

/** Opens the text again, since a change would be treated as typing, which holds back some findings. */
async function findingsIn(
  { session, open }: SessionFixture,
  text: string,
): Promise<readonly ObjectFinding<FileFinding>[]> {
  session.close(uri);
  open(uri, text);
  session.setVisible([uri]);
  await session.getDiagnostics(uri);
  await session.waitForLiveReads(uri);
  return (await session.getDiagnostics(uri)).filter((finding) => finding.object !== undefined);
}

const keyOf = ({ document, code, path: at }: ObjectFinding<FileFinding>): string =>
  `${document} ${code} ${printPath(at)}`;
const errorsOf = (findings: readonly ObjectFinding<FileFinding>[]): string[] =>
  findings.filter(({ severity }) => severity === "error").map(keyOf);

async function checkFixes(fixture: SessionFixture, text: string): Promise<void> {
  const { session, write } = fixture;
  write(uri, text);
  const before = await findingsIn(fixture, text);
  const menus = await Promise.all(
    before.map(async (finding) => {
      const fixes = await listMenu(session, uri, finding.range);
      return {
        key: keyOf(finding),
        fixes: fixes.filter(({ findings: [first] }) => first && keyOf(first) === keyOf(finding)),
      };
    }),
  );
  for (const whole of [await session.getFixAll(uri, true), await session.getUnownedFields(uri, {})]) {
    if (whole === undefined || editsOf(whole).length === 0) continue;
    const after = await findingsIn(fixture, applyEdits(text, editsOf(whole)));
    expect(errorsOf(before), text).toEqual(expect.arrayContaining(errorsOf(after)));
  }
  for (const { key, fixes } of menus) {
    for (const [position, fix] of fixes.entries()) {
      const { id, title } = fix;
      const edits = editsOf(fix);
      const where = `"${title}" for ${key} in\n${text}`;
      if (edits.length === 0) continue;
      fixesMade++;
      const after = await findingsIn(fixture, applyEdits(text, edits));
      const count = (findings: readonly ObjectFinding<FileFinding>[]): number =>
        findings.filter((finding) => keyOf(finding) === key).length;
      if (position === 0 && listOptions(fix).length === 0) expect(count(after), where).toBeLessThan(count(before));
      // Naming the applier starts the check: its errors were there all along.
      if (id !== "apply-as" && id !== "record-partial")
        expect(errorsOf(before), where).toEqual(expect.arrayContaining(errorsOf(after)));
    }
  }
}

/** Takes up to three first fixes in a row, each for the last finding that has one. */
async function checkSequence(fixture: SessionFixture, text: string): Promise<void> {
  const texts = [text];
  let findings = await findingsIn(fixture, text);
  const originalErrors = errorsOf(findings);
  while (texts.length <= 3) {
    const menus = await Promise.all(findings.map(({ range }) => listMenu(fixture.session, uri, range)));
    const [fix] =
      menus.findLast(([first]) => first?.files.length && first.id !== "apply-as" && first.id !== "record-partial") ??
      [];
    if (fix === undefined) return;
    const fixed = applyEdits(texts.at(-1) ?? "", editsOf(fix));
    expect(texts, `"${fix.title}" undoes an earlier fix`).not.toContain(fixed);
    texts.push(fixed);
    findings = await findingsIn(fixture, fixed);
    expect(originalErrors, `"${fix.title}" in\n${fixed}`).toEqual(expect.arrayContaining(errorsOf(findings)));
  }
}

let casesPlayed = 0;

test.each(recorded)(
  "$name: the first fix clears its finding or says that force is still needed, and no fix or sequence of fixes causes an error",
  async ({ text, start }) => {
    const fixture = start();
    onTestFinished(() => fixture.session.dispose());
    casesPlayed++;
    const variants = [text, ...(await variantsOf(text, text.length))];
    for (const variant of variants) await checkFixes(fixture, variant);
    for (const variant of variants.slice(0, 2)) await checkSequence(fixture, variant);
  },
);

afterAll(() => expect(fixesMade).toBeGreaterThan(casesPlayed));
