import { expect, test } from "vitest";
import { computeEditsToAddPathRule, parsePathRules } from "../../../shared/manifest/pathRules.ts";

const problemsOf = (text: string): string[] =>
  parsePathRules(text).problems.map(
    ({ severity, message, range }) => `${severity} at ${text.slice(range.start, range.end)}: ${message}`,
  );

test("rules are read in the order of the text", () => {
  const text = `# who applies what
paths:
- path: "**"
  manager: kustomize-controller
  applyWith: server-side
  force: on
  partial: no
- path: clusters/prod/
  context: prod-eu
  namespace: shop
`;
  expect(parsePathRules(text)).toEqual({
    rules: [
      { path: "**", manager: "kustomize-controller", applyWith: "server-side", force: true, partial: false },
      { path: "clusters/prod/", context: "prod-eu", namespace: "shop" },
    ],
    problems: [],
  });
});

test.each(["", "# nothing yet\n", "---\n", "paths:\n", "paths: []\n", "{}", '{"paths": []}'])(
  "no rules and no problems: %j",
  (text) => expect(parsePathRules(text)).toEqual({ rules: [], problems: [] }),
);

test.each<[string, string, string[]]>([
  ["a syntax error", "paths:\n- path: a\n  context: [x\n", ["error at "]],
  ["tabs", "paths:\n\t- path: a\n", ["error at "]],
  ["an alias to nothing", "paths:\n- path: **/prod\n", ["error at "]],
  ["a list", "- path: a\n", ['error at - path: a: must be a map with the key "paths"']],
  ["a word", "prod\n", ['error at prod: must be a map with the key "paths"']],
  ["paths as a map", "paths:\n  a/**: {context: x}\n", ["error at paths: paths must be a list"]],
  ["an item that is no map", "paths:\n- clusters/prod\n", ["error at clusters/prod: an item of paths must be a map"]],
  ["an item that is not written", "paths:\n-\n- path: a\n", ["error at -: an item of paths must be a map"]],
  ["no path", "paths:\n- context: x\n", ["error at context: x: an item of paths needs the key path"]],
  ["an empty path", "paths:\n- path: ''\n", ["error at path: path must be a text that is not empty"]],
  [
    "a context that is not a string",
    "paths:\n- path: a\n  context: 12\n",
    ["error at context: context must be a text"],
  ],
  [
    "an unknown apply method",
    "paths:\n- path: a\n  applyWith: helm\n",
    ["error at applyWith: applyWith is server-side, client-side, helm3"],
  ],
  ["a non-boolean partial", "paths:\n- path: a\n  partial: mostly\n", ["error at partial: partial is true or false"]],
  ["a non-boolean force", "paths:\n- path: a\n  force: sometimes\n", ["error at force: force is true or false"]],
])("%s is an error, and no rule applies", (_, text, [expected]) => {
  const [found] = problemsOf(text);
  expect(found?.startsWith(expected ?? "")).toBe(true);
  expect(parsePathRules(text).rules).toEqual([]);
});

test("severities and ignores are read", () => {
  const text = `paths:
- path: a
  severities: {apply-conflict: warning, who-applies: off}
  ignores:
  - {code: apply-conflict, reason: being moved, field: .spec.replicas, until: "2027-03-31"}
  - {code: who-applies, reason: known}
`;
  expect(parsePathRules(text)).toEqual({
    problems: [],
    rules: [
      {
        path: "a",
        severities: { "apply-conflict": "warning", "who-applies": "off" },
        ignores: [{ code: "apply-conflict", field: ".spec.replicas", until: "2027-03-31" }, { code: "who-applies" }],
      },
    ],
  });
});

test.each<[string, string, string]>([
  ["severities: [a]", "severities", "severities must be a map of codes"],
  ["severities: {a: loud}", "a", "the severity of a is error, warning, information, hint, off"],
  ["ignores: a", "ignores", "ignores must be a list"],
  ["ignores: [a]", "a", "an item of ignores must be a map"],
  ["ignores: [{reason: x}]", "{reason: x}", "an item of ignores needs the key code"],
  ["ignores: [{code: a}]", "{code: a}", "a is not ignored: add a reason"],
  [
    "ignores: [{code: a, reason: x, until: soon}]",
    "{code: a, reason: x, until: soon}",
    "a is not ignored: until is a day, YYYY-MM-DD",
  ],
])("%s is ignored, and the other keys apply", (line, at, message) => {
  const text = `paths:\n- path: a\n  manager: m\n  ${line}\n`;
  expect(problemsOf(text)).toEqual([`warning at ${at}: ${message}`]);
  expect(parsePathRules(text).rules).toMatchObject([{ path: "a", manager: "m" }]);
});

test("unknown keys are ignored with a warning, and the rest applies", () => {
  const text =
    "severities: {}\npaths:\n- path: a\n  context: x\n  ignore: [b]\n- path: c\n  context: y\n  context: z\n";
  expect(parsePathRules(text).rules).toEqual([
    { path: "a", context: "x" },
    { path: "c", context: "z" },
  ]);
  expect(problemsOf(text)).toEqual([
    'warning at context: Ignored: "context" is written again below',
    'warning at severities: unknown key "severities": it is left out',
    'warning at ignore: unknown key "ignore": it is left out',
  ]);
});

test("__proto__ and constructor are ordinary unknown keys", () =>
  expect(problemsOf("__proto__: {}\nconstructor: 1\npaths: []\n")).toEqual([
    'warning at __proto__: unknown key "__proto__": it is left out',
    'warning at constructor: unknown key "constructor": it is left out',
  ]));

test.each([
  ["deep", `paths: ${"[".repeat(20_000)}`],
  ["deep and closed", `paths: ${"[".repeat(5_000)}${"]".repeat(5_000)}`],
  [
    "aliases",
    `a: &a [x,x,x,x,x,x,x,x,x]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b,*b,*b,*b]\nd: &d [*c,*c,*c,*c,*c,*c,*c,*c]\ne: &e [*d,*d,*d,*d,*d,*d,*d,*d]\npaths: [*e,*e,*e,*e,*e,*e,*e,*e]\n`,
  ],
  ["a template", "paths:\n- path: {{ .Values.path }}\n"],
])("%s gives a problem, not a crash", (_, text) => expect(parsePathRules(text).problems.length).toBeGreaterThan(0));

test("a release has one values file or several", () => {
  const text =
    "paths:\n- {path: a, release: shop, values: prod.yaml}\n- {path: b, release: shop, values: [all.yaml, prod.yaml]}\n";
  expect(parsePathRules(text).rules).toEqual([
    { path: "a", release: "shop", values: ["prod.yaml"] },
    { path: "b", release: "shop", values: ["all.yaml", "prod.yaml"] },
  ]);
  expect(problemsOf("paths:\n- {path: a, values: {b: c}}\n")).toEqual([
    "error at values: values must be a file, or a list of files",
  ]);
  const chosen = { path: "a/**", release: "shop", values: "prod.yaml" };
  const [edit] = computeEditsToAddPathRule("", chosen) ?? [];
  expect(edit?.newText).toBe("paths:\n- path: a/**\n  release: shop\n  values: prod.yaml\n");
});

test("aliases and us are read and validated", () => {
  const text = `paths:
- path: a
  aliases: {node-fetch: the desktop client, "ci-*": pipelines}
  us: [old-cd, "deploy-*"]
- path: b
  aliases: {x: 1}
  us: [z, 2]
- path: c
  aliases: [x]
  us: z
`;
  expect(parsePathRules(text).rules).toEqual([
    { path: "a", aliases: { "node-fetch": "the desktop client", "ci-*": "pipelines" }, us: ["old-cd", "deploy-*"] },
    { path: "b", aliases: {}, us: ["z"] },
    { path: "c" },
  ]);
  expect(problemsOf(text)).toEqual([
    "warning at x: the alias of x must be a text",
    "warning at 2: a manager's name must be a text",
    "warning at aliases: aliases must be a map of managers' names",
    "warning at us: us must be a list of managers' names",
  ]);
});

const rule = { path: "shop/**", manager: "team-cd", applyWith: "server-side" } as const;
const written = "- path: shop/**\n  manager: team-cd\n  applyWith: server-side\n";

test.each<[string, string, string]>([
  ["an empty text", "", `paths:\n${written}`],
  ["comments only", "# nothing yet", `# nothing yet\npaths:\n${written}`.trimEnd()],
  ["an empty list", "paths: [] # none\n", `paths:\n${written.trimEnd()} # none\n`],
  ["no value", "paths:\n", `paths:\n${written}`],
  [
    "rules with comments",
    "# ours\npaths:\n  # prod\n  - path: a # first\n    context: x\n    # below it\n\n# the end\n",
    `# ours\npaths:\n  # prod\n  - path: a # first\n    context: x\n    # below it\n${written.replace(/^/gm, "  ").trimEnd()}\n\n# the end\n`,
  ],
  ["no line break at the end", "paths:\n- path: a", `paths:\n- path: a\n${written.trimEnd()}`],
  [
    "brackets",
    "paths: [{path: a}]\n",
    "paths: [{path: a}, {path: shop/**, manager: team-cd, applyWith: server-side}]\n",
  ],
  [
    "the same path, chosen before",
    "paths:\n- path: shop/**\n  manager: ci # old\n  applyWith: client-side\n",
    "paths:\n- path: shop/**\n  manager: team-cd # old\n  applyWith: server-side\n",
  ],
  [
    "the same path with other keys",
    "paths:\n- path: shop/**\n  force: on\n",
    `paths:\n- path: shop/**\n  force: on\n${written}`,
  ],
])("a manager rule is added to %s, and the rest is preserved", (_, text, expected) => {
  const edits = computeEditsToAddPathRule(text, rule) ?? [];
  const after = edits.reduceRight(
    (old, { range, newText }) => old.slice(0, range.start) + newText + old.slice(range.end),
    text,
  );
  expect(after).toBe(expected);
});

test.each(["paths: {a: b}\n", "paths:\n- path: [\n", "- a\n"])("no rule is added to an unreadable config: %j", (text) =>
  expect(computeEditsToAddPathRule(text, rule)).toBeUndefined(),
);

test("a namespace gets its own rule, which is replaced when it is chosen again", () => {
  const chosen = (text: string, namespace: string): string => {
    const edits = computeEditsToAddPathRule(text, { path: "shop/**", namespace }) ?? [];
    return edits.reduceRight(
      (old, { range, newText }) => old.slice(0, range.start) + newText + old.slice(range.end),
      text,
    );
  };
  const first = chosen(`paths:\n${written}`, "shop");
  expect(first).toBe(`paths:\n${written}- path: shop/**\n  namespace: shop\n`);
  expect(chosen(first, "123")).toBe(`paths:\n${written}- path: shop/**\n  namespace: "123"\n`);
});
