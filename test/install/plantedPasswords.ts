/**
 * Plants passwords in ten kinds of place, changes, drops and reuses them, and searches every format of every command.
 * The commands and their formats come from the code, so a new one is searched too, or fails for lack of arguments.
 */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { commands } from "../../server/cli/commands/index.ts";
import { folderWith } from "../support/folder.ts";
import type { ShellOpener } from "./commandTests.ts";
import { type Shell, startWithPipes } from "./session.ts";

const places = [
  "secret",
  "variable",
  "login",
  "flag",
  "nextArgument",
  "key",
  "line",
  "block",
  "header",
  "dropped",
] as const;

type Passwords = Readonly<Record<(typeof places)[number], string>>;

/** Every part of a password has the mark, so the search also finds one that was cut or escaped. */
const leakPattern = new RegExp(`zq7|${btoa("zq7")}`, "i");

function createPasswords(generation: string): Passwords {
  // The header's is longer than any sentence quotes.
  const create = (place: keyof Passwords): string =>
    `zq7${generation}-Zq7${places.indexOf(place)}-`.repeat(place === "header" ? 8 : 1).concat("zq7");
  return Object.fromEntries(places.map((place) => [place, create(place)])) as Passwords;
}

const [installed, edited, planned] = ["a", "b", "c"].map(createPasswords) as [Passwords, Passwords, Passwords];

/** The Secret's value recurs in an argument and an annotation, and the variable's under a harmless name. */
function printObjects(name: string, passwords: Passwords, hasDropped: boolean, level = "info"): string {
  const { secret, variable, login, flag, nextArgument, key, line, block, header, dropped } = passwords;
  const encoded = secret.startsWith("{{") ? secret.replace(" }}", " | b64enc }}") : btoa(secret);
  return `apiVersion: v1
kind: Secret
metadata: {name: ${name}}
data:
  word: ${encoded}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ${name}}
data:
  level: ${level}
  apiKey: ${key}
  app.yaml: |
    port: 8080
    password: ${line}
    credentials:
      robot: ${block}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
  annotations:
    example.com/note: was ${secret}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata:
      labels: {app: ${name}}
    spec:
      containers:
        - name: app
          image: example.com/app:1
          args: [-p${secret}, --db-password=${flag}, --token, ${nextArgument}]
          env:
            - name: DB_PASSWORD
              value: ${variable}
            - {name: COPY, value: "pool/${variable}/1"}
            - {name: DATABASE, value: "postgres://app:${login}@db:5432/shop"}${hasDropped ? `\n            - {name: OLD_TOKEN, value: ${dropped}}` : ""}
          livenessProbe:
            httpGet:
              port: 8080
              httpHeaders: [{name: Authorization, value: Bearer ${header}}]
`;
}

const printValues = (passwords: Passwords): string =>
  places.map((place) => `v${places.indexOf(place)}: ${passwords[place]}\n`).join("");

/** The chart's values have harmless names. */
const template = printObjects(
  "chart",
  Object.fromEntries(places.map((place, index) => [place, `{{ .Values.v${index} }}`])) as Passwords,
  false,
);

const files = {
  "plain/app.yaml": printObjects("plain", installed, true),
  "overlay/kustomization.yaml": "resources: [../base]\n",
  "base/kustomization.yaml": "resources: [app.yaml]\n",
  "base/app.yaml": printObjects("overlay", installed, true),
  "chart/Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n",
  "chart/templates/app.yaml": template,
  "prod.yaml": printValues(installed),
};

const edits = {
  "plain/app.yaml": printObjects("plain", planned, false),
  "base/app.yaml": printObjects("overlay", planned, false),
  "prod.yaml": printValues(planned),
};

const plain = "-f plain -n planted --server-side --field-manager ci";
const overlay = "-k overlay -n planted";
const release = "-- helm upgrade chart chart -f prod.yaml -n planted";
const patch = JSON.stringify({ data: { apiKey: planned.key, level: `of-${planned.key}` } });

/** What each command is run with, in each of its formats. */
const argumentsByCommand: Readonly<Record<string, readonly string[]>> = {
  check: [plain, `--verbose ${release}`],
  diff: [overlay, `${overlay} --base HEAD`],
  resolve: [
    plain,
    `${plain} --choose-all kubectl-edit=take-theirs`,
    `--choose-all kubectl-edit=take-theirs ${release}`,
  ],
  fix: [`${plain} --keep-live`, `${overlay} --keep-live`, `${plain} --unowned`],
  blame: [
    "deployment/overlay configmap/overlay secret/overlay -n planted",
    "deployment/overlay -n planted",
    "-f plain -n planted",
  ],
  audit: ["deployments,configmaps -n planted"],
  explain: [plain],
  migrate: [`${overlay} --field-manager ci`, `${overlay} --field-manager ci --server-side --retire kubectl`],
  "explain-write": [`configmap/plain -n planted -p ${patch}`],
  save: [plain],
  extract: ["deployment/overlay configmap/overlay -n planted --field-manager kubectl-edit"],
  // These print no report.
  lsp: [],
  completion: [],
};

const applyError = 'error: Apply failed with 1 conflict: conflict with "kubectl-edit" using v1: .data.apiKey\n';

/** Deploys the first passwords in three ways, and changes them by hand. Returns a shell with the user's edits. */
function deployAndEdit({ env }: Shell): Shell {
  const shell = { cwd: folderWith(files).root, env };
  const run = (line: string, patchText = ""): void => {
    const committed = { ...env, GIT_COMMITTER_DATE: new Date(Date.now() - 2 * 86_400_000).toISOString() };
    execFileSync("sh", ["-ec", line], { cwd: shell.cwd, env: { ...committed, PATCH: patchText }, stdio: "pipe" });
  };
  run("git init -q; git add -A; git -c user.name=dev -c user.email=dev@example.com commit -qm first");
  run("kubectl create namespace planted; helm install chart chart -f prod.yaml -n planted");
  run(`kubectl apply ${plain}; kubectl apply ${overlay}`);
  for (const name of ["plain", "overlay", "chart"])
    for (const [index, text] of printObjects(name, edited, false, "debug").split("---\n").entries()) {
      const kind = ["secret", "configmap", "deployment"][index];
      run(`kubectl patch ${kind}/${name} -n planted --field-manager kubectl-edit --patch "$PATCH"`, text);
    }
  for (const [name, text] of Object.entries(edits)) writeFileSync(path.join(shell.cwd, name), text);
  return shell;
}

/** Creates the namespace `planted`, so call it for one installation only. */
export function testPlantedPasswords(openShell: ShellOpener): void {
  describe("planted passwords", () => {
    let shell: Shell;
    beforeAll(() => {
      shell = deployAndEdit(openShell());
    });

    async function run(line: string): Promise<string> {
      const session = await startWithPipes(line.split(" "), shell);
      session.send(applyError);
      session.endInput();
      const { exitCode, output } = await session.finish();
      // Any other code means that the command did not get to its report.
      expect([0, 1, 4], `${line}\n${output}`).toContain(exitCode);
      return output;
    }

    test.each(commands.map((command) => [command.name, command] as const))("%s shows none", async (name, { flags }) => {
      const formats = flags.find((flag) => flag.name === "output")?.completion;
      const formatFlags = Array.isArray(formats) ? formats.map((format) => `-o ${format} `) : [""];
      expect(argumentsByCommand).toHaveProperty([name]);
      for (const args of argumentsByCommand[name] ?? [])
        for (const formatFlag of formatFlags) {
          const line = `${name} ${formatFlag}${args}`;
          const leaks = (await run(line)).split("\n").filter((text) => leakPattern.test(text));
          expect.soft(leaks, line).toEqual([]);
        }
    });

    test("what is no secret is shown beside them", async () => {
      const output = await run(`diff -o text ${overlay}`);
      expect(output).toMatch(/^- {2}level: debug/m);
      expect(output).toMatch(/^\+.*postgres:\/\/app:\(hidden, \d+ bytes, changed\)@db:5432\/shop/m);
    });

    test("only a choice for that one value writes it, and says so", async () => {
      const read = (): string => readFileSync(path.join(shell.cwd, "plain/app.yaml"), "utf8");
      await run(`resolve ${plain} --choose-all kubectl-edit=take-theirs --write`);
      expect(read()).toContain("level: debug");
      expect(read()).not.toContain("zq7b");
      expect(await run(`resolve ${plain} --choose apiKey=take-theirs --write`)).toContain("writes a hidden value");
      expect(read()).toContain(`apiKey: ${edited.key}\n`);
    });
  });
}
