/** Charts that look up their own Secret or generate values, beside what the real Helm does with them. */
import { expect, test } from "vitest";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const checkLine = "--helm chart --release shop --read-release --strict";
const lookup = '{{- $old := (lookup "v1" "Secret" .Release.Namespace "login").data | default dict }}\n';
const keptWord = "{{ $old.word | default (randAlphaNum 16 | b64enc) }}";
const randomWord = "{{ randAlphaNum 16 | b64enc }}";
const editWord = 'patch secret/login -p {"stringData":{"word":"edited"}}';

const createSecret = (fields: string): string =>
  `${lookup}apiVersion: v1\nkind: Secret\nmetadata:\n  name: login\n${fields}\n`;

const createDeployment = (hash: string): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: {{ .Values.replicas | default 1 }}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
      annotations:
        checksum: {{ include (print .Template.BasePath "/login.yaml") . | ${hash} | quote }}
    spec:
      containers:
      - {name: web, image: web}
`;

async function install(secretFields: string, other = "", helm: "helm3" | "helm4" = "helm4"): Promise<HelmProject> {
  const project = createHelmProject(sharedServer(), helm);
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  project.write("chart/templates/login.yaml", createSecret(secretFields));
  project.write("chart/templates/other.yaml", other);
  await project.helm("install shop chart --create-namespace");
  return project;
}

async function expectRestart(project: HelmProject, restarts: boolean): Promise<void> {
  const readChecksum = (): Promise<string> =>
    project.kubectl("get deployment/web -o jsonpath={.spec.template.metadata.annotations.checksum}");
  const { stdout } = await project.printReport(checkLine);
  expect(stdout).not.toContain("not checked");
  expect(stdout.includes("pods restart")).toBe(restarts);
  const checksum = await readChecksum();
  await project.helm("upgrade shop chart");
  expect((await readChecksum()) !== checksum).toBe(restarts);
}

test.each([
  ["helm4", `data:\n  word: ${keptWord}`],
  ["helm3", `data:\n  word: ${keptWord}`],
  ["helm4", 'stringData:\n  word: {{ get $old "word" | b64dec | default (randAlpha 16) | quote }}'],
] as const)("%s keeps a Secret's edited value with %j", async (helm, fields) => {
  const project = await install(fields, "", helm);
  await project.kubectl(editWord);
  const expected = { code: 0, findings: [], gaps: [], actions: { "Secret login": "unchanged" } };
  expect(await project.check(checkLine)).toMatchObject(expected);
  await project.helm("upgrade shop chart");
  expect(await project.kubectl("get secret/login -o jsonpath={.data.word}")).toBe(btoa("edited"));
});

test("the checksum of a kept Secret restarts pods only if its input has changed", async () => {
  const project = await install(`data:\n  word: ${keptWord}`, createDeployment("sha256sum"));
  // The install rendered the template twice, and so hashed another password than it stored.
  await expectRestart(project, true);
  await expectRestart(project, false);
  await project.kubectl(editWord);
  await expectRestart(project, true);
});

test("a random value in a checksum restarts pods at each upgrade", async () => {
  const project = await install(`data:\n  word: ${keptWord}\n  salt: ${randomWord}`, createDeployment("sha256sum"));
  await project.helm("upgrade shop chart");
  await expectRestart(project, true);
});

test("a checksum that stays unknown announces no restart", async () => {
  const project = await install(`data:\n  word: ${keptWord}`, createDeployment("sha1sum"));
  expect((await project.check(checkLine)).actions["Deployment web"]).toBe("notChecked");
  const { stdout } = await project.printReport(`${checkLine} --set replicas=2`);
  expect(stdout).toContain("1 to update");
  expect(stdout).not.toContain("pods restart");
});

test.each([
  ["under another key", `data:\n  word: ${keptWord}\n  copy: ${keptWord}`],
  [
    "with characters replaced",
    'data:\n  word: {{ get $old "word" | b64dec | default "a@" | replace "@" "@@" | b64enc }}',
  ],
  ["encoded twice", 'data:\n  word: {{ $old.word | default "first" | b64enc }}'],
])("a looked-up value %s is unknown", async (_, fields) => {
  const project = await install(fields);
  expect(await project.check(checkLine)).toMatchObject({ findings: [], actions: { "Secret login": "notChecked" } });
});

test.each([
  ["ne", 0],
  ["eq", 1],
])("a guard that tests the value with %s is a gap", async (operator, helmCode) => {
  const guard = `{{ if and $old (${operator} (b64dec $old.word) "edited") }}{{ fail "wrong word" }}{{ end }}`;
  const project = await install(`data:\n  word: ${keptWord}\n${guard}`);
  await project.kubectl(editWord);
  expect(await project.check(checkLine)).toMatchObject({
    findings: [],
    gaps: expect.arrayContaining([expect.stringContaining("Helm may fail")]),
  });
  expect((await project.tryHelm("upgrade shop chart")).code).toBe(helmCode);
});

test("a helper that misses a key of the Secret blocks the upgrade", async () => {
  const project = await install(`data:\n  word: ${keptWord}`);
  project.write(
    "chart/templates/_helpers.tpl",
    `{{ define "user" }}${lookup}{{ required "no user" $old.user }}{{ end }}`,
  );
  project.write("chart/templates/NOTES.txt", '{{ include "user" . }}');
  expect(await project.check(checkLine)).toMatchObject({
    code: 1,
    findings: ["chart/templates/NOTES.txt:1 error release-blocked"],
  });
  expect((await project.tryHelm("upgrade shop chart")).stderr).toContain("no user");
});

test("a random value conflicts with another manager's value in a Secret", async () => {
  const project = await install(`data:\n  word: ${randomWord}`);
  await project.kubectl(editWord);
  expect(await project.check(checkLine)).toMatchObject({
    findings: ["chart/templates/login.yaml:7 error apply-conflict"],
    actions: { "Secret login": "fail" },
  });
  const { stdout } = await project.printReport(checkLine);
  expect(stdout).toContain("✗ word  (known after apply)  conflicts with kubectl patch");
  expect(stdout).not.toContain("your edit");
  expect((await project.tryHelm("upgrade shop chart")).stderr).toContain('conflict with "kubectl-patch"');
});

test("a random value in an immutable Secret is no plain update", async () => {
  const project = await install(`immutable: true\ndata:\n  word: ${randomWord}`);
  const { actions, findings } = await project.check(checkLine);
  expect(actions["Secret login"]).not.toBe("update");
  expect(findings).toContainEqual(expect.stringContaining("immutable-field"));
  expect((await project.tryHelm("upgrade shop chart")).stderr).toContain("immutable");
});
