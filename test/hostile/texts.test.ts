/**
 * The worst texts for everything that is read from files: they are read within the time limit, and nothing is executed
 * because of them.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampleInShortRun } from "../support/shortRun.ts";
import { sandboxWith } from "./sandbox.ts";
import { startVictim, type Victim } from "./victim.ts";

const size = 100_000;
const filled = (text: string): string => text.repeat(size / text.length);
/** As YAML and JSON write it. */
const quoted = (text: string): string => JSON.stringify(text);

/** Names that every JavaScript object has. */
const inherited = Object.fromEntries(
  ["__proto__", "constructor", "toString", "hasOwnProperty"].map((name) => [name, name]),
);

/** Bad for any parser: long texts that nearly match what it looks for. */
const long: Readonly<Record<string, string>> = {
  letters: `${filled("a")}!`,
  digits: `${filled("1")}!`,
  zeros: `${filled("0")}!`,
  spaces: `a${filled(" ")}a`,
  dots: `${filled(".")}!`,
  slashes: `${filled("/")}!`,
  "open braces": filled("{"),
  "open brackets": filled("["),
  "less than": filled("<"),
  underscores: `a${filled("_")}`,
  "placeholders that don't end": filled("${"),
  "calls that don't end": filled("$("),
  "templates that don't end": filled("{{ "),
  backticks: filled("`a"),
  escapes: filled("\u001b[31m"),
};

const amounts: Readonly<Record<string, string>> = {
  ...long,
  "a duration that almost is one": `${"11h".repeat(60)}x`,
  "a long duration": filled("1h"),
  "a number beyond all": "1e999999999",
  "an amount beyond all": `${"9".repeat(300)}Ei`,
  "an amount close to nothing": "1e-999999999",
};

const bomb = (first: string, next: (before: string) => string): string =>
  `a0: &a0 ${first}\n${Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} ${next(`*a${i}`)}\n`).join("")}`;

/** Whole files. */
const documents: Readonly<Record<string, string>> = {
  ...long,
  "spaces before a letter": `${filled(" ")}a`,
  "spaces behind a separator": `---${filled(" ")}a`,
  separators: filled("---\n"),
  "separators with objects": filled("---\nkind: A\n"),
  comments: filled("#\n"),
  "empty lines": filled("\n"),
  "lists in lists": `${filled("- ")}a`,
  "lists in brackets": `${filled("[")}${filled("]")}`,
  "keys of keys": `${filled("? ")}a`,
  "maps in maps": Array.from({ length: 400 }, (_, depth) => `${" ".repeat(depth)}a:\n`).join(""),
  "one key many times": filled("a: 1\n"),
  "an open quote": `a: "${filled("\\u0061\n  ")}`,
  anchors: filled("- &a a\n"),
  "aliases that multiply": bomb("[a, a]", (before) => `[${`${before}, `.repeat(9)}${before}]`),
  "maps that multiply": bomb(
    "{a: a}",
    (before) => `{${Array.from({ length: 9 }, (_, i) => `k${i}: ${before}`).join()}}`,
  ),
  "merged maps that multiply": bomb("{a: a}", (before) => `{<<: [${`${before}, `.repeat(9)}${before}]}`),
  "a map that merges itself": "a: &a\n  <<: *a\n  b: *a\n",
  tags: filled("!a "),
  "conflict marks": filled("<<<<<<< a\n"),
  "no text": filled("\u0000"),
  "half characters": filled("\ud800"),
};

const globs: Readonly<Record<string, string>> = {
  ...long,
  "braces in braces": `${filled("{")}${filled("}")}`,
  "braces that multiply": "{a,b}".repeat(5_000),
  "braces in braces that multiply": `${"{a,".repeat(30_000)}b${"}".repeat(30_000)}`,
  stars: `${"*a".repeat(50_000)}b`,
  "folders of any depth": `${"**/".repeat(30_000)}b`,
};

const widget = (more: string): string => `apiVersion: example.org/v1\nkind: Widget\nmetadata:\n  name: web\n${more}`;
const liveWidget = (value: string, manager = "other", path = "f:size"): string =>
  JSON.stringify({
    apiVersion: "example.org/v1",
    kind: "Widget",
    metadata: {
      name: "web",
      managedFields: [
        {
          manager,
          operation: "Apply",
          apiVersion: "example.org/v1",
          fieldsType: "FieldsV1",
          fieldsV1: { "f:spec": { [path]: {} } },
        },
        {
          manager: "ci",
          operation: "Apply",
          apiVersion: "example.org/v1",
          fieldsType: "FieldsV1",
          fieldsV1: { "f:spec": { "f:a": {} } },
        },
      ],
    },
    spec: { size: value, a: "1" },
  });
const pod = (more: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n  - name: a\n    image: a\n${more}`;
const livePod = (value: string): string =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: "web",
      managedFields: [
        {
          manager: "other",
          operation: "Apply",
          apiVersion: "v1",
          fieldsType: "FieldsV1",
          fieldsV1: {
            "f:spec": {
              "f:containers": { 'k:{"name":"a"}': { "f:resources": { "f:limits": { "f:memory": {} } }, "f:args": {} } },
            },
          },
        },
      ],
    },
    spec: { containers: [{ name: "a", image: "a", args: [value], resources: { limits: { memory: value } } }] },
  });

const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.example.org
spec:
  group: example.org
  names: {kind: Widget, plural: widgets}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              size: {type: string}
              a: {type: string}
`;

interface Input {
  readonly worst: Readonly<Record<string, string>>;
  /** Text of the open file. */
  readonly open?: (text: string) => string;
  /** The saved live object. */
  readonly live?: (text: string) => string;
  /** Name and text of another file. */
  readonly beside?: readonly [name: string, content: (text: string) => string];
  readonly settings?: (text: string) => object;
}

const plain = widget('spec:\n  size: "1"\n  a: "1"\n');

const inputs: Readonly<Record<string, Input>> = {
  "a manifest": { worst: documents, open: (text) => text },
  "the comment at its head": { worst: long, open: (text) => `# ${text}\n${plain}` },
  "who applies, in a comment": {
    worst: { ...long, ...inherited },
    open: (text) => `# field-manager: ${text}\n# apply-with: ${text}\n${plain}`,
  },
  "a comment that ignores": {
    worst: { ...long, ...inherited },
    open: (text) => `${plain}  b: 1 # field-ownership-ignore: ${text}\n`,
  },
  "a version": { worst: { ...long, ...inherited }, open: (text) => plain.replace("example.org/v1", quoted(text)) },
  "a kind": { worst: { ...long, ...inherited }, open: (text) => plain.replace("Widget", quoted(text)) },
  "a name": { worst: { ...long, ...inherited }, open: (text) => plain.replace("web", quoted(text)) },
  "a namespace": {
    worst: { ...long, ...inherited },
    open: (text) => plain.replace("web", `web\n  namespace: ${quoted(text)}`),
  },
  "the name of a field": { worst: { ...long, ...inherited }, open: (text) => `${plain}  ${quoted(text)}: 1\n` },
  "an annotation of kubectl's": {
    worst: documents,
    open: (text) =>
      plain.replace(
        "web",
        `web\n  annotations:\n    kubectl.kubernetes.io/last-applied-configuration: ${quoted(text)}`,
      ),
  },
  "a value of a custom object": {
    worst: amounts,
    open: (text) => plain.replace('size: "1"', `size: ${quoted(text)}`),
    live: (text) => liveWidget(`${text}1`),
  },
  "an amount": {
    worst: amounts,
    open: (text) => pod(`    args: [${quoted(text)}]\n    resources: {limits: {memory: ${quoted(text)}}}\n`),
    live: (text) => livePod(`${text}1`),
  },
  "the name of an owner": { worst: { ...long, ...inherited }, live: (text) => liveWidget("2", text) },
  "a field of an owner": { worst: { ...long, ...inherited }, live: (text) => liveWidget("2", "other", `f:${text}`) },
  "a key of an owner": { worst: { ...long, ...inherited }, live: (text) => liveWidget("2", "other", `k:${text}`) },
  "a saved live object": { worst: documents, live: (text) => `${text}\nname: web\n` },
  "a definition": {
    worst: documents,
    beside: ["crd.yaml", (text) => `kind: CustomResourceDefinition\nkind: Widget\nkind: Namespace\n${text}`],
  },
  "a kustomization": { worst: documents, beside: ["kustomization.yaml", (text) => text] },
  "an input of a kustomization": {
    worst: { ...long, ...inherited },
    beside: ["kustomization.yaml", (text) => `resources: [${quoted(text)}]`],
  },
  "a rule file": { worst: documents, beside: [".field-ownership.yaml", (text) => text] },
  "a path in a rule file": {
    worst: globs,
    beside: [".field-ownership.yaml", (text) => `paths:\n- path: ${quoted(text)}\n  manager: ci\n`],
  },
  "a glob of saved live objects": { worst: globs, settings: (text) => ({ live: { files: [text] } }) },
  "a manager in the settings": {
    worst: { ...long, ...inherited },
    live: () => liveWidget("2"),
    settings: (text) => ({ apply: { manager: text } }),
  },
  "a severity in the settings": {
    worst: { ...long, ...inherited },
    settings: (text) => ({ rules: { severities: { [text]: text } } }),
  },
};

const usual = { live: { files: ["*/live.yaml"] }, apply: { manager: "ci", with: "server-side" } };

test.concurrent.each(sampleInShortRun("kinds of input", Object.entries(inputs), 4))(
  "%s of any content",
  async (_, { worst, open = () => plain, live = () => "", beside, settings }) => {
    const troubles: string[] = [];
    let victim: Victim | undefined;
    // One server for all texts, started again only if it was killed.
    for (const [name, text] of Object.entries(worst)) {
      victim ??= await startVictim(sandboxWith({ "widgets.yaml": definition }), { settings: usual, stage: "trusted" });
      victim.begin();
      if (settings !== undefined) await victim.configure({ ...usual, ...settings(text) });
      const { sandbox } = victim;
      const folder = name.replaceAll(/\W/g, "-");
      sandbox.write(`workspace/${folder}/live.yaml`, live(text));
      if (beside !== undefined) sandbox.write(`workspace/${folder}/${beside[0]}`, beside[1](text));
      await victim.filesChanged();
      const uri = await victim.open(`${folder}/web.yaml`, open(text));
      await victim.look(uri);
      await victim.close(uri);
      rmSync(join(sandbox.workspace, folder), { recursive: true });
      if (victim.troubles.length === 0) continue;
      troubles.push(...(await victim.stop()).map((trouble) => `${name}: ${trouble}`));
      victim = undefined;
    }
    troubles.push(...((await victim?.stop()) ?? []));
    expect(troubles).toEqual([]);
  },
);
