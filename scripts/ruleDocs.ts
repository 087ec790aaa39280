/**
 * Makes docs/rules: a page for each rule, and the list of all. A page is made of the comment above the rule and of its
 * example, CODE.txt, which a test compares with what the rule really does.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type { UnitRule } from "../server/checks/rules/rule.ts";
import { rules as objectRules } from "../server/checks/rules/rules.ts";
import { unitRules } from "../server/checks/rules/unitRules.ts";
import { ruleCodesByTopic } from "./ruleTopics.ts";

const rules = [...objectRules, ...unitRules];
const root = path.resolve(import.meta.dirname, "..");
const rulesFolder = path.join(root, "server/checks/rules");
const folder = path.join(root, "docs/rules");
/** The examples of the second folder need Helm and a cluster. */
const exampleFolders = ["test/data/rules", "test/data/rulesOnServer"];

/** The pages, and the help texts of the SARIF report. */
export const rulePages: readonly { readonly path: string; readonly text: () => string }[] = [
  ...rules.map((rule) => ({ path: path.join(folder, `${rule.code}.md`), text: () => page(rule) })),
  { path: path.join(folder, "README.md"), text: index },
  { path: path.join(root, "server/cli/reports/ruleTexts.json"), text: printRuleTexts },
];

/** Pages of rules that no longer exist. */
export function strayPages(): readonly string[] {
  const wanted = new Set(rulePages.map((file) => file.path));
  return existsSync(folder)
    ? readdirSync(folder)
        .map((name) => path.join(folder, name))
        .filter((file) => !wanted.has(file))
    : [];
}

/** The example follows the first paragraph, and the list that it introduces, so that it starts on the first screen. */
function page(rule: UnitRule): string {
  const all = paragraphs(rule.code);
  const summary = all.slice(0, all[0]?.endsWith(":") ? 2 : 1);
  const details = all.length > summary.length ? ["## Details", ...all.slice(summary.length)] : [];
  const parts = [`# ${rule.code}`, severityText(rule), ...summary, ...exampleParts(rule.code), ...details];
  return `${[...parts, `To hide it or change its severity, see [Silence a finding](../configure.md#silence-a-finding). See also [all rules](README.md).`].join("\n\n")}\n`;
}

function printRuleTexts(): string {
  const codes = rules.map(({ code }) => code).sort();
  return `${JSON.stringify(Object.fromEntries(codes.map((code) => [code, paragraphs(code).join("\n\n")])), undefined, 2)}\n`;
}

function index(): string {
  const listedCodes = Object.values(ruleCodesByTopic).flat();
  const otherCodes = rules.map(({ code }) => code).filter((code) => !listedCodes.includes(code));
  const sections = Object.entries({ ...ruleCodesByTopic, Other: otherCodes }).filter(([, codes]) => codes.length > 0);
  return `# Rules

Each finding has a code, and each code has a page here. A field gets one finding at most, and an error wins. You can [silence a finding or change its severity](../configure.md#silence-a-finding). [The glossary](../concepts.md#glossary) explains the terms.

${sections.map(([topic, codes]) => `## ${topic}\n\n| Code | Severity | Reported when |\n|---|---|---|\n${codes.map(formatIndexRow).join("\n")}`).join("\n\n")}

## Severities and exceptions

See [Silence a finding](../configure.md#silence-a-finding).
`;
}

function formatIndexRow(code: string): string {
  const rule = rules.find((candidate) => candidate.code === code);
  if (rule === undefined) throw new Error(`scripts/ruleTopics.ts lists "${code}", which is not a rule`);
  return `| [${code}](${code}.md) | ${rule.severity} | ${firstSentence(code)} |`;
}

function severityText({ severity }: UnitRule): string {
  return severity === "off"
    ? "Off, until you choose a severity for it."
    : `Severity: **${severity}**, except where this page names another.`;
}

function firstSentence(code: string): string {
  const [first = ""] = paragraphs(code);
  return (/^.*?[.:](?= [A-Z]|$)/.exec(first)?.[0] ?? first).replace(/[.:]$/, "");
}

/** The paragraphs of the comment above the rule. */
function paragraphs(code: string): readonly string[] {
  const comment = comments().get(code);
  if (comment === undefined)
    throw new Error(`no doc comment right above the rule with code "${code}" in server/checks/rules`);
  const text = comment.replace(/^\s*\* ?/gm, "").trim();
  // The items of a list keep their own lines.
  return text.split(/\n\s*\n/).map((paragraph) => paragraph.replace(/\s*\n(?!- )\s*/g, " "));
}

function comments(): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const file of readdirSync(rulesFolder, { recursive: true, encoding: "utf8" }).filter((entry) =>
    entry.endsWith(".ts"),
  )) {
    const text = readFileSync(path.join(rulesFolder, file), "utf8");
    for (const [, comment = "", code = ""] of text.matchAll(
      /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\nexport const \w+: (?:Unit)?Rule = \{\s+code: "([^"]+)"/g,
    )) {
      found.set(code, comment);
    }
  }
  return found;
}

/** The example for readers: marks become comments, messages stand below, then comes the file after the fix. */
function exampleParts(code: string): readonly string[] {
  const file = exampleFolders.map((exampleFolder) => path.join(root, exampleFolder, `${code}.txt`)).find(existsSync);
  if (file === undefined) throw new Error(`the rule "${code}" has no example in ${exampleFolders.join(" or ")}`);
  return readSections(readFileSync(file, "utf8")).flatMap(({ name, options, lines }) =>
    sectionParts(name, options, lines),
  );
}

interface ExampleSection {
  readonly name: string;
  readonly options: readonly string[];
  readonly lines: readonly string[];
}

/** Splits an example at its lines `//- NAME OPTION…`. */
export function readSections(example: string): readonly ExampleSection[] {
  return example
    .split(/^\/\/- /m)
    .slice(1)
    .map((section) => {
      const [head = "", ...lines] = section.trimEnd().split("\n");
      const [name = "", ...options] = head.trim().split(/\s+/);
      return { name, options, lines };
    });
}

function sectionParts(name: string, options: readonly string[], lines: readonly string[]): readonly string[] {
  switch (name) {
    case "manifest":
      return ["## Example", manifestText(options), yaml(lines.map(markAsComment)), ...lines.flatMap(messageOf)];
    case "live":
      return lines.length === 0
        ? [describeMissingObject(options)]
        : ["The live object, with who set each field:", yaml(lines)];
    case "random":
      return [`The chart generates \`${lines.join("")}\` with \`randAlphaNum\`.`];
    case "undeployed":
      return ["The file is `apps/costs/settings.yaml`, and the Application `root` has the path `apps`."];
    case "watched":
      return ["Earlier states of the live object, in order:", yaml(lines)];
    case "deployer":
      return ["What applies the folder:", yaml(lines)];
    case "replaced":
      return ["What it applied last time:", yaml(lines)];
    case "scaler":
      return [`The chart also renders the ${lines.join("")} for it.`];
    case "warned":
      return [`The server answers the dry run with the warning \`${lines.join("")}\`.`];
    case "policy":
      return ["In the cluster or in the same commit:", yaml(lines)];
    case "project":
      return ["## Example", ...lines];
    case "file":
      return [`\`${options.join(" ")}\`:`, yaml(lines)];
    case "do":
      return [["```sh", ...lines, "```"].join("\n")];
    case "run":
      return [["```console", `$ kubectl ownership ${options.join(" ")}`, ...lines, "```"].join("\n")];
    case "after":
      return [`After the fix "${options.join(" ")}":`, yaml(lines)];
    default:
      return [];
  }
}

/** Describes the cluster of an example that has no live object. */
function describeMissingObject(options: readonly string[]): string {
  if (options.includes("state=noSuchKind")) return "The cluster does not have this kind.";
  if (options.includes("space=missing")) return "The cluster has neither the object nor its namespace.";
  if (options.includes("space=terminating"))
    return "The object does not exist yet, and its namespace is being deleted.";
  if (options.includes("state=absent")) return "The object does not exist in the cluster yet.";
  throw new Error(`an example's live section is empty, and "${options.join(" ")}" does not say why`);
}

function manifestText(options: readonly string[]): string {
  const of = (name: string): string | undefined =>
    options.find((option) => option.startsWith(`${name}=`))?.slice(name.length + 1);
  const manager = of("manager") ?? "ci";
  if (manager === "auto") return "A manifest, and it is not known which tool applies it:";
  const way =
    of("with") === "client-side" ? ", client-side" : of("with") === "helm3" ? ", as Helm 3 does" : ", server-side";
  const chosen = of("levels")?.replace(/(.+):(.+)/, "; `$1` is set to `$2`") ?? "";
  return `A manifest that \`${manager}\` applies${of("force") === "on" ? `${way} and with force` : way}${chosen}:`;
}

const mark = /^( *)\^+ (\w+) ([\w.-]+)(?: 💡)?(?: (.*))?$/u;

function markAsComment(line: string): string {
  return line.replace(mark, (_, indent: string, severity: string, code: string) => `${indent}# ↑ ${severity} ${code}`);
}

function messageOf(line: string): readonly string[] {
  const message = mark.exec(line)?.[4];
  return message === undefined ? [] : [`> ${message.replace(/[<>*_`[\]]/g, "\\$&")}`];
}

function yaml(lines: readonly string[]): string {
  return ["```yaml", ...lines, "```"].join("\n");
}
