/**
 * The default plan of random changes of config files, flags and access rules loses no line unnoticed.
 *
 * @module-tag nightly
 * @module-tag slow
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { cli } from "../../../support/cli.ts";
import { configMap, createObject, deployment, kustomization, printObjects } from "../../../support/linkedObjects.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { sampleInShortRun } from "../../../support/shortRun.ts";

const setting = fc.record({
  edit: fc.constantFrom("keep", "keep", "change", "add", "remove"),
  nameLength: fc.integer({ min: 1, max: 90 }),
  valueLength: fc.integer({ min: 0, max: 150 }),
  isDifferenceFirst: fc.boolean(),
});
type Setting = typeof setting extends fc.Arbitrary<infer Drawn> ? Drawn : never;
const settings = fc.array(setting, { minLength: 1, maxLength: 24, size: "max" });
const change = fc.record({ ini: settings, yaml: settings, flags: settings, variables: settings, rules: settings });

/** The names and values of one version. Names are unique, and a long value differs in one character. */
function listVersion(drawn: readonly Setting[], stem: string, side: 0 | 1) {
  return drawn.flatMap(({ edit, nameLength, valueLength, isDifferenceFirst }, index) => {
    if (edit === (side === 0 ? "add" : "remove")) return [];
    const parts = ["v".repeat(valueLength), edit === "change" && side === 1 ? "b" : "a"];
    const value = (isDifferenceFirst ? parts.reverse() : parts).join("");
    return { name: `${stem}${"n".repeat(nameLength)}${index}x`, value, index };
  });
}

function createVersion(drawn: Record<string, readonly Setting[]>, side: 0 | 1) {
  const list = (stem: string) => listVersion(drawn[stem] ?? [], stem, side);
  const inSections = (stem: string, header: (name: string) => string, line: (name: string, value: string) => string) =>
    [0, 1, 2, 3].flatMap((section) => [
      header(`part${section}`),
      ...list(stem).flatMap(({ name, value, index }) => (index % 4 === section ? line(name, value) : [])),
    ]);
  const ini = inSections(
    "ini",
    (name) => `[${name}]`,
    (name, value) => `${name} = ${value}`,
  );
  const yaml = inSections(
    "yaml",
    (name) => `${name}:`,
    (name, value) => `  ${name}: ${value}`,
  );
  const args = ["serve", ...list("flags").map(({ name, value }) => `--${name}=${value}`)];
  const env = list("variables").map(({ name, value }) => ({ name, value }));
  const rules = [{ name: "pods", value: "get" }, ...list("rules")].map(({ name, value }) => ({
    apiGroups: [`${name}.example.com`],
    resources: [name],
    verbs: [value.slice(0, 30), value.slice(-30)],
  }));
  const text = printObjects(
    configMap("web", { "app.ini": ini.join("\n"), "app.yaml": `${yaml.join("\n")}\n` }),
    deployment({ args, env }),
    createObject("rbac.authorization.k8s.io/v1", "Role", "web", { rules }),
  );
  return { text, lines: [...ini, ...yaml, ...args], env, rules };
}

const listChangedLines = (plan: string): string[] => plan.match(/^ {4}[-+] .*/gm) ?? [];

const cases = (await fc.sample(change, { numRuns: 40 })).map((drawn, index) => ({ drawn, index }));

test.each(sampleInShortRun("changes of settings", cases, 8))("change $index", async ({ drawn }) => {
  const [before, after] = [createVersion(drawn, 0), createVersion(drawn, 1)];
  const { root, write } = repositoryWith({ "cluster/app.yaml": kustomization("app"), "app/all.yaml": before.text });
  write("app/all.yaml", after.text);
  const print = async (flags: string) => (await cli(`check -R -f . --base HEAD ${flags}`, { cwd: root })).stdout;
  const [plan, wholePlan] = [await print("-o plan"), await print("-o plan --verbose")];
  const [shownLines, allLines] = [listChangedLines(plan), listChangedLines(wholePlan)];

  for (const [sign, own, other] of [
    ["-", before, after],
    ["+", after, before],
  ] as const) {
    const expected = own.lines.filter((line) => !other.lines.includes(line)).map((line) => `    ${sign} ${line}`);
    const found = allLines.filter((line) => line.startsWith(`    ${sign} `) && /(?:ini|yaml|flags)n/.test(line));
    expect(found.sort()).toEqual(expected.sort());
    for (const { name, value } of own.env)
      if (!other.env.some((one) => one.name === name && one.value === value))
        expect(plan).toMatch(new RegExp(`env\\[${name}\\](?:.*\\b|\\n(?: {4}- .*\\n)? {4}[-+] )${value}\\b`));
    for (const rule of own.rules)
      if (!other.rules.some((one) => JSON.stringify(one) === JSON.stringify(rule))) {
        expect(wholePlan).toContain(`resources: [${rule.resources}]`);
        expect(allLines.some((line) => line.endsWith(`verbs: [${rule.verbs.join(", ")}]`))).toBe(true);
      }
  }

  expect(shownLines).toEqual(allLines);
  expect(plan).not.toContain("…");
  expect(plan).not.toMatch(/ (\S+) → \1(?:\s|$)/);
  expect(plan).not.toMatch(/^ {4}- (.*)\n {4}\+ \1$/m);
  // A rule that is named has its verbs.
  expect(plan.match(/resources: \[/g)?.length ?? 0).toBeLessThanOrEqual(plan.match(/verbs: \[/g)?.length ?? 0);
});
