import { describe, expect, test } from "vitest";
import { commands } from "../../../../server/cli/commands/index.ts";
import { type ParsedCommandLine, parseCommandLine } from "../../../../server/cli/flags/program.ts";

const parse = (args: readonly string[]): ParsedCommandLine => parseCommandLine(args, commands);
const names = commands.map(({ name }) => name).join(", ");

const defaults = {
  inputs: ["a.yaml"],
  recursive: false,
  live: undefined,
  crds: [],
  context: undefined,
  allowsProjectConfigContext: false,
  namespace: undefined,
  kubeconfig: undefined,
  fieldManager: undefined,
  applyWith: undefined,
  released: undefined,
  readRelease: undefined,
  forceConflicts: false,
  verify: false,
  strict: false,
  outOfScope: [],
  output: "plan",
  color: "auto",
};

describe("parseCommandLine", () => {
  test.each<[string, object]>([
    ["check -f a.yaml", {}],
    ["check --filename=a.yaml", {}],
    ["check -fa.yaml", {}],
    ["check a.yaml", {}],
    ["-f a.yaml check", {}],
    ["check -f a.yaml -f b -", { inputs: ["-", "a.yaml", "b"] }],
    ["check -f -", { inputs: ["-"] }],
    ["check -Rf deploy", { inputs: ["deploy"], recursive: true }],
    ["check -f a.yaml --recursive=false", {}],
    ["check -f a.yaml --live live -o json", { live: "live", output: "json" }],
    ["check -f a.yaml --crds crds --crds=more.yaml", { crds: ["crds", "more.yaml"] }],
    ["check -f a.yaml -o=json", { output: "json" }],
    ["check -f a.yaml -ojson", { output: "json" }],
    ["check -f a.yaml -o text -o json", { output: "json" }],
    ["check -f a.yaml -n shop --context prod --kubeconfig k", { namespace: "shop", context: "prod", kubeconfig: "k" }],
    ["check -f a.yaml --field-manager=team-cd --force-conflicts", { fieldManager: "team-cd", forceConflicts: true }],
    ["check -f a.yaml --force-conflicts=false --color never", { color: "never", isForceOff: true }],
    ["check -f a.yaml --apply-with client-side", { applyWith: "client-side" }],
    ["check -f a.yaml --released last.yaml", { released: "last.yaml" }],
    ["check -f a.yaml --read-release", { readRelease: true }],
    [
      "check --helm shop --values a.yaml --values b.yaml --set a=1,b=2 -a example.org/v1 --release store",
      {
        inputs: [],
        chart: {
          folder: "shop",
          values: ["a.yaml", "b.yaml"],
          release: "store",
          passed: ["--set=a=1,b=2"],
          options: { fileValuePaths: [] },
        },
        capabilities: { apiVersions: ["example.org/v1"] },
      },
    ],
  ])("%s", (line, options) => {
    // Standard input and --set cannot be repeated: one is used up, and the other may hold a secret.
    const resolveCommand = / -$|--set/.test(line) ? undefined : expect.stringMatching(/^kubectl ownership resolve /);
    expect(parse(line.split(" "))).toEqual({
      kind: "run",
      command: expect.objectContaining({ name: "check" }),
      options: { ...defaults, ...options, resolveCommand },
    });
  });

  test.each([
    ["check -Rf deploy -o json --color never", "kubectl ownership resolve -f deploy -R"],
    [
      "check a.yaml --live live --field-manager=team-cd",
      "kubectl ownership resolve --live live --field-manager team-cd a.yaml",
    ],
  ])("%s passes its inputs on to resolve", (line, resolveCommand) => {
    expect(parse(line.split(" "))).toMatchObject({ options: { resolveCommand } });
  });

  test("migrate takes the flags of check, plus --undo", () => {
    const options = {
      ...defaults,
      output: "text",
      outOfScope: undefined,
      fieldManager: "ci",
      undoScriptPath: "undo.sh",
    };
    expect(parse("migrate -f a.yaml --field-manager=ci --undo undo.sh".split(" "))).toEqual({
      kind: "run",
      command: expect.objectContaining({ name: "migrate" }),
      options,
    });
  });

  test.each([
    ["check -f a.yaml --fieldmanager=x", "unknown flag: --fieldmanager (did you mean --field-manager?)"],
    [
      "check a.yaml --server-side --apply-with helm3",
      "--server-side=true contradicts --apply-with helm3: use one of them",
    ],
    ["check -f a.yaml --zzz", "unknown flag: --zzz"],
    ["check -f a.yaml -x", "unknown flag: -x"],
    ["check -f a.yaml --__proto__", "unknown flag: --__proto__"],
    ["chek -f a.yaml", 'unknown command "chek": try check'],
    ["bogus --any -f a.yaml", `unknown command "bogus": try ${names}`],
    ["check -f a.yaml -k prod", "use -f or -k: each is an apply of its own"],
    ["check -k prod --helm shop", "use -k or --helm: each is an apply of its own"],
    ["check -f a.yaml --values b.yaml", "--values is for a chart: pass --helm CHART"],
    ["check", "nothing to check: pass -f FILE, -f FOLDER, -k FOLDER, --helm CHART or -f - for stdin"],
    ["-f a.yaml", `no command given: try ${names}`],
    ["check -f", "flag needs an argument: -f"],
    ["check -f a.yaml --undo=undo.sh", '--undo is a flag of "migrate"'],
    ["migrate -f a.yaml --verify", '--verify is a flag of "check"'],
    ["check -f a.yaml --live=", "flag needs an argument: --live"],
    ["check -f a.yaml -o yaml", 'invalid value "yaml" for --output: plan, text, json, markdown, github, gitlab, sarif'],
    ["check -f a.yaml --color=red", 'invalid value "red" for --color: auto, always, never'],
    ["check -f a.yaml --force-conflicts=maybe", 'invalid value "maybe" for --force-conflicts: true or false'],
  ])("%s is a usage error: %s", (line, message) => {
    expect(parse(line.split(" "))).toMatchObject({ kind: "usageError", message });
  });

  test.each([
    ["", "help"],
    ["--help", "help"],
    ["check -h", "help"],
    ["help", "help"],
    ["--version", "version"],
  ])("%j asks for %s", (line, kind) => {
    expect(parse(line === "" ? [] : line.split(" "))).toMatchObject({ kind });
  });
});

test.each([
  ["check a.yaml --server-side", { applyWith: "server-side" }],
  ["check a.yaml --server-side=false", { applyWith: "client-side" }],
  [
    "check --helm web -i --wait --kube-context prod -f a.yaml --values b.yaml --repo https://example.test --version 1.2 --server-side=auto",
    { context: "prod", chart: { folder: "https://example.test/web", version: "1.2", values: ["a.yaml", "b.yaml"] } },
  ],
  ["check --helm web --server-side=false", { applyWith: "helm3" }],
  [
    "check --helm web --server-side false --kube-as-user ann --devel",
    { applyWith: "helm3", impersonation: { user: "ann" }, chart: { allowsPrerelease: true } },
  ],
  [
    "-n check check -Rf a.yaml -- --odd.yaml",
    { namespace: "check", recursive: true, inputs: ["--odd.yaml", "a.yaml"] },
  ],
])("kubectl's spelling: %s", (line, options) => {
  expect(parse(line.split(" "))).toMatchObject({ options });
});

test.each(commands)("the help of $name lists its flags, and its examples parse", ({ name, flags, examples }) => {
  const help = parse([name, "--help"]);
  expect(parse(["help", name])).toEqual(help);
  for (const flag of flags.filter(({ description }) => description !== ""))
    expect(help).toMatchObject({ text: expect.stringContaining(`--${flag.name}`) });
  for (const example of Object.values(examples)) {
    const [args = ""] = example.split(/ [<>|] /);
    expect(parse([name, ...args.split(" ")])).toMatchObject({ kind: "run" });
  }
});

function printHelp(...args: readonly string[]): string {
  const help = parse([...args, "--help"]);
  return help.kind === "help" ? help.text : expect.unreachable();
}

test("the help of check starts with the common flags, and groups the others", () => {
  const sections = printHelp("check")
    .split("\n\n")
    .filter((paragraph) => /^\w+ flags:/.test(paragraph))
    .map((paragraph) => [paragraph.split(" ")[0], paragraph.match(/(?<=^ {2}(?:-\w,| {3}) --)[\w-]+/gm)] as const);
  expect(sections.map(([heading]) => heading)).toEqual([
    "Common",
    "Apply",
    "Report",
    "CI",
    "Cluster",
    "Helm",
    "Download",
  ]);
  expect(Object.fromEntries(sections)).toMatchObject({
    Common: ["filename", "recursive", "kustomize", "helm", "namespace", "context", "output", "verify"],
    Apply: ["field-manager", "force-conflicts", "server-side", "apply-with"],
    Helm: expect.not.arrayContaining(["atomic"]),
  });
});

test("the program's help lists every command", () => {
  expect(printHelp().match(/(?<=^ {2})[a-z-]+(?= {2})/gm)).toEqual(commands.map(({ name }) => name));
});

test("a long description is wrapped within its column", () => {
  const [command = expect.unreachable()] = commands;
  const flags = [{ name: "long", description: "word ".repeat(30).trim() }];
  expect(parseCommandLine([command.name, "--help"], [{ ...command, flags }])).toMatchObject({
    text: expect.stringContaining(
      `Flags:\n      --long ${" word".repeat(21)}\n${" ".repeat(13)}${" word".repeat(9)}\n`,
    ),
  });
});
