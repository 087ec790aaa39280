import { describe, expect, test } from "vitest";
import type { DeployCommand } from "../../../shared/deployCommand/command.ts";
import type { Word } from "../../../shared/deployCommand/flagSyntax.ts";
import { parseDeployCommand } from "../../../shared/deployCommand/parseCommand.ts";
import {
  type CommandChanges,
  changeDeployCommand,
  printDeployCommand,
} from "../../../shared/deployCommand/printCommand.ts";
import { flagsByAction } from "../../../shared/deployCommand/toolFlags.ts";

/** A word with a `$` is unknown, and `''` is an empty one. */
function split(line: string): readonly Word[] {
  return line.split(" ").map((text) => (text.includes("$") ? unknown(text) : { text: text === "''" ? "" : text }));
}

const unknown = (text: string): Word => ({ text, isUnknown: true });
const parse = (line: string): DeployCommand => parseDeployCommand(split(line)) ?? expect.unreachable(line);

describe("helm", () => {
  test("the release, the chart and the values are read in order", () => {
    const line =
      "helm -n shop upgrade -i web --version=1.2 repo/chart -f a.yaml,b.yaml --set-string a=1 --values c.yaml --set b=2,c=3 --kube-context prod --wait --timeout 5m";
    expect(parse(line)).toMatchObject({
      tool: "helm",
      action: "upgrade",
      installsIfAbsent: true,
      release: { text: "web" },
      chart: { text: "repo/chart" },
      version: { text: "1.2" },
      namespace: { text: "shop" },
      valuesFiles: [{ text: "a.yaml" }, { text: "b.yaml" }, { text: "c.yaml" }],
      setValues: [
        { flag: "set-string", assignments: { text: "a=1" } },
        { flag: "set", assignments: { text: "b=2,c=3" } },
      ],
      connection: { context: { text: "prod" }, kubeconfig: undefined, overridingFlags: [] },
      ignoredFlags: ["--wait", "--timeout"],
      unknownFlags: [],
      problems: [],
    });
  });

  test.each<[string, object]>([
    ["upgrade web chart", { installsIfAbsent: false, isServerSide: undefined, isDryRun: false }],
    ["upgrade --server-side false web chart", { isServerSide: false, release: { text: "web" } }],
    ["upgrade --server-side=auto web chart", { isServerSide: undefined }],
    ["install --server-side web chart", { isServerSide: true, installsIfAbsent: true, release: { text: "web" } }],
    ["upgrade --wait web chart --dry-run", { release: { text: "web" }, isDryRun: true }],
    ["upgrade web chart --dry-run=none", { isDryRun: false }],
    ["upgrade -in shop web chart -nother", { installsIfAbsent: true, namespace: { text: "other" } }],
    ["upgrade web chart --reuse-values --reset-values=T", { valuesPolicy: "reset" }],
    ["upgrade web chart --version '' -n ''", { version: undefined, namespace: undefined }],
    ["upgrade web chart --description --atomic", { ignoredFlags: ["--description"] }],
    ["upgrade web chart --kube-token t", { connection: { overridingFlags: ["--kube-token"] } }],
    ["upgrade -- web -chart", { chart: { text: "-chart" } }],
    ["install -g chart", { release: undefined, chart: { text: "chart" }, unmodelledFlags: ["--generate-name"] }],
    ["install web chart --reuse-values --zz=secret -xsecret", { unknownFlags: ["--reuse-values", "--zz", "-x"] }],
  ])("helm %s", (line, fields) => {
    expect(parse(`helm ${line}`)).toMatchObject({ ...fields, problems: [] });
  });
});

test.each<[string, object]>([
  ["-n shop apply -k overlays/prod", { namespace: { text: "shop" }, kustomization: { text: "overlays/prod" } }],
  ["apply -Rf a -f=b,c -f -", { isRecursive: true, files: ["a", "b", "c", "-"].map((text) => ({ text })) }],
  [
    "--context apply apply -f a --server-side --force-conflicts --field-manager ci",
    { isServerSide: true, forcesConflicts: true, fieldManager: { text: "ci" } },
  ],
  ["apply -f a --prune -l app=web --overwrite=false", { unmodelledFlags: ["--prune", "--selector", "--overwrite"] }],
  ["apply -f a --force=false --overwrite --validate", { unmodelledFlags: [], lenientFlags: [] }],
  ["apply -f a --validate=false -o name", { lenientFlags: ["--validate"], ignoredFlags: ["--output"] }],
])("kubectl %s", (line, fields) => {
  expect(parse(`kubectl ${line}`)).toMatchObject({ tool: "kubectl", ...fields, problems: [], unknownFlags: [] });
});

test.each([
  ["helm upgrade web chart --set", { kind: "missingValue", flag: "--set" }],
  ["helm upgrade web chart --atomic=maybe", { kind: "invalidValue", flag: "--atomic", choices: ["true", "false"] }],
  ["helm upgrade web chart --set a=b c", { kind: "extraArgument", index: 6 }],
  ["helm install chart", { kind: "missingRelease" }],
  ["helm install", { kind: "missingChart" }],
  ["kubectl apply", { kind: "missingInput" }],
  ["kubectl apply -f a b", { kind: "extraArgument", index: 4 }],
  ["kubectl apply -k a -R", { kind: "exclusiveFlags", flags: ["--kustomize", "--recursive"] }],
  [
    "kubectl apply -f a --server-side=false --force-conflicts",
    { kind: "missingFlag", flag: "--server-side", neededBy: "--force-conflicts" },
  ],
])("%s has a problem", (line, problem) => {
  expect(parse(line).problems).toEqual([problem]);
});

test.each([
  "helm",
  "helm template web chart",
  "helm diff upgrade web chart",
  "helm -n upgrade list",
  "helmfile apply",
  "kubectl delete -f apply",
  "kubectl apply view-last-applied -f a",
])("%s deploys nothing", (line) => {
  expect(parseDeployCommand(split(line))).toBeUndefined();
});

test.each(["./bin/helm3", "C:\\tools\\helm.exe", "$BIN/helm"])("%s is Helm", (program) => {
  expect(parse(`${program} install web chart`).tool).toBe("helm");
});

describe("unknown words", () => {
  test("stay unknown as values", () => {
    expect(parse("helm upgrade $NAME chart --namespace=$NS -f $(A,B) --set tag=$TAG --debug=$X")).toMatchObject({
      release: unknown("$NAME"),
      namespace: unknown("$NS"),
      valuesFiles: [unknown("$(A,B)")],
      setValues: [{ flag: "set", assignments: unknown("tag=$TAG") }],
      problems: [],
    });
  });

  test.each(["helm $ARGS upgrade web chart", "helm upgrade $ARGS web chart", "helm upgrade web chart $ARGS"])(
    "may stand for flags: %s",
    (line) => {
      expect(parse(line)).toMatchObject({
        release: { text: "web" },
        chart: { text: "chart" },
        problems: [{ kind: "unknownArguments", word: unknown("$ARGS") }],
      });
    },
  );

  test("never read as a switch that is off", () => {
    expect(parse("kubectl apply -f a --server-side=$SSA --prune=$PRUNE")).toMatchObject({
      problems: [{ kind: "unknownValue", flag: "--server-side" }],
      unmodelledFlags: ["--prune"],
    });
  });
});

test.each(Object.entries(flagsByAction))("%s declares each flag once", (_, flags) => {
  const spellings = flags.flatMap(({ name, short }) => [`--${name}`, ...(short === undefined ? [] : [`-${short}`])]);
  expect(spellings).toEqual([...new Set(spellings)]);
});

test.each<[string, CommandChanges, string]>([
  ["helm upgrade -in shop web chart --set=a={1,2}", {}, "helm upgrade -in shop web chart '--set=a={1,2}'"],
  [
    "helm upgrade web chart --server-side false --set a=1",
    { add: ["--server-side=true", "--set", "b=2"] },
    "helm upgrade web chart --set a=1 --server-side=true --set b=2",
  ],
  ["helm upgrade -in shop web chart", { remove: ["install"] }, "helm upgrade -n shop web chart"],
  ["helm upgrade -- web chart", { add: ["--force-conflicts"] }, "helm upgrade --force-conflicts -- web chart"],
  [
    "helm upgrade $NAME x --password a --username=b -n c",
    { replaceValue: ({ flag }) => (flag.isCredential ? unknown("$LOGIN") : undefined) },
    "helm upgrade $NAME x --password $LOGIN --username=$LOGIN -n c",
  ],
])("%s is printed with %j", (line, changes, expected) => {
  expect(printDeployCommand(changeDeployCommand(parse(line), changes))).toBe(expected);
});

test.each(["a\nb", "$A\u001b"])("a command with the word %j is not printed", (word) => {
  expect(printDeployCommand(split(`kubectl apply -f ${word}`))).toBeUndefined();
});
