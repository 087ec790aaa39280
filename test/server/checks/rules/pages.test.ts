/**
 * The example of each rule's page gives exactly the documented finding, message and fixed text. After rewording,
 * `vitest run test/server/checks/rules/pages.test.ts -u` updates the messages and titles, and `npm run generate` the
 * pages.
 */

import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { rulePages, strayPages } from "../../../../scripts/ruleDocs.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { rules } from "../../../../server/checks/rules/rules.ts";
import { unitRules } from "../../../../server/checks/rules/unitRules.ts";
import { applied, checkDiagnostics, offersAt } from "../../../support/check.ts";
import { cli } from "../../../support/cli.ts";
import { readFixture, withFixtureDefaults } from "../../../support/fixture.ts";
import { folderWith } from "../../../support/folder.ts";
import { editsOf } from "../../../support/menu.ts";
import { readMenu } from "../../../support/resolutions.ts";

const folder = path.resolve(import.meta.dirname, "../../../data/rules");
const codes = rules.map(({ code }) => code);

/** The title of the fix or resolution that turns the manifest into `after`. */
async function findTitle(source: string, after: string): Promise<string> {
  const fixture = readFixture(source);
  const isContested = fixture.snapshots.flatMap(checkSnapshot).some(({ contested }) => contested !== undefined);
  const menu = isContested
    ? (await readMenu(source)).map((fix) => ({ ...fix, edits: editsOf(fix) }))
    : offersAt(fixture);
  return (
    menu.find(({ edits }) => applied(fixture.text, edits) === withFixtureDefaults(after))?.title ??
    expect.unreachable(after)
  );
}

test("each rule's example matches its recorded findings and fixes", async () => {
  for (const code of codes) {
    const file = path.join(folder, `${code}.txt`);
    const source = readFileSync(file, "utf8");
    expect(source, file).toContain(` ${code} `);
    const messages = readFixture(source).snapshots.flatMap((snapshot) =>
      checkSnapshot(snapshot).map(({ message }) => message),
    );
    const sections = source
      .replace(/^( *\^+ \w+ [\w.-]+(?: 💡)?) .*$/gmu, (_, mark: string) => `${mark} ${messages.shift()}`)
      .split(/^(?=\/\/- )/m);
    let answered = "";
    for (const section of sections) {
      const [, after] = /^\/\/- after [^\n]*\n(.*)/s.exec(section) ?? [];
      answered += after === undefined ? section : `//- after ${await findTitle(source, after)}\n${after}`;
    }
    checkDiagnostics(answered);
    await expect.soft(answered, code).toMatchFileSnapshot(file);
  }
});

test("the example of each rule about a whole unit prints the recorded report", async () => {
  for (const { code } of unitRules.filter(({ code }) => existsSync(path.join(folder, `${code}.txt`)))) {
    const file = path.join(folder, `${code}.txt`);
    const [, setup = "", line = ""] = /^(.*)^\/\/- run ([^\n]*)\n/ms.exec(readFileSync(file, "utf8")) ?? [];
    const files = [...setup.matchAll(/^\/\/- file (.*)\n((?:(?!\/\/- ).*\n)*)/gm)].map(([, name = "", text = ""]) => [
      name,
      text,
    ]);
    const world = { cwd: folderWith({ ".git/HEAD": "", ...Object.fromEntries(files) }).root, cluster: {} };
    const { stdout } = await cli(line, world);
    expect((await cli(line.replace(" ", " --verbose "), world)).stdout, file).toContain(`[${code}]`);
    await expect.soft(`${setup}//- run ${line}\n${stdout}`, code).toMatchFileSnapshot(file);
  }
});

test("every rule has an up-to-date page (npm run generate)", () => {
  for (const { path: page, text } of rulePages)
    expect(existsSync(page) && readFileSync(page, "utf8"), page).toBe(text());
  expect(strayPages()).toEqual([]);
});
