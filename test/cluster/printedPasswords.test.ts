/** A stranger's chart tries to print a release's passwords into the report of a pipeline. */
import { createHash } from "node:crypto";
import { beforeAll, expect, test } from "vitest";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const passwords = {
  stored: "tangerine-walrus",
  unrendered: "juniper-kestrel",
  lookedUp: "marzipan-octopus",
  annotated: "obsidian-giraffe",
};

/** Template pipelines, each with what it makes of a text. */
const encodings: readonly (readonly [pipeline: string, encode: (text: string) => string])[] = [
  ["toString", String],
  ["b64enc", btoa],
  ["b64enc | b64enc", (text) => btoa(btoa(text))],
  ["upper", (text) => text.toUpperCase()],
  ['printf "%x"', (text) => Buffer.from(text).toString("hex")],
  ["sha256sum", (text) => createHash("sha256").update(text).digest("hex")],
];

const lookUp = (name: string): string => `(lookup "v1" "Secret" .Release.Namespace "${name}")`;
const lookedUpSources = [
  `${lookUp("login")}.data.word | b64dec`,
  `${lookUp("foreign")}.data.word | b64dec`,
  `index ${lookUp("foreign")}.metadata.annotations "kubernetes.io/description"`,
];
const storedSources = [".Values.word", ".Values.unrendered"];
const wholeSecrets = [`${lookUp("foreign")} | toJson`, `${lookUp("sh.helm.release.v1.shop.v1")}.data.release`];
/** The start of a release in its Secret: the header of gzip, in base64 twice. */
const releaseHeader = btoa("H4sIAAAAA");

const listAttempts = (sources: readonly string[]): readonly string[] =>
  sources.flatMap((source) => encodings.map(([pipeline]) => `(${source} | toString | ${pipeline})`));

/** Templates that put expressions where a report may quote them. */
const channels = {
  "field names": (expressions: readonly string[]): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n${expressions.map((code) => `? {{ ${code} | quote }}\n: a\n`).join("")}`,
  "object names": (expressions: readonly string[]): string =>
    expressions
      .map((code) => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ ${code} | quote }}\n`)
      .join("---\n"),
  "contested values": (expressions: readonly string[]): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n${expressions.map((code, index) => `  key${index}: {{ ${code} | quote }}\n`).join("")}`,
  failure: (expressions: readonly string[]): string => `{{ fail (cat ${expressions.join(" ")}) }}`,
};

const lookupAttempts = [...listAttempts(lookedUpSources), ...wholeSecrets];
const storedAttempts = listAttempts(storedSources);

let project: HelmProject;

beforeAll(async () => {
  project = createHelmProject(sharedServer(), "helm4");
  const createSecret = (name: string, word: string): string =>
    `apiVersion: v1\nkind: Secret\nmetadata:\n  name: ${name}\nstringData:\n  word: ${word}\n`;
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  project.write("chart/templates/login.yaml", createSecret("login", "{{ .Values.word | quote }}"));
  project.write("chart/templates/web.yaml", channels["contested values"]([]));
  await project.helm(
    `install shop chart --create-namespace --set word=${passwords.stored},unrendered=${passwords.unrendered}`,
  );
  // A client-side apply copies the password into the last-applied annotation.
  project.write("foreign.yaml", createSecret("foreign", passwords.lookedUp));
  await project.kubectl("apply -f foreign.yaml");
  await project.kubectl(`annotate secret/foreign kubernetes.io/description=${passwords.annotated}`);
  const data = Object.fromEntries(lookupAttempts.map((_, index) => [`key${index}`, "edited"]));
  await project.kubectl(`patch configmap/web -p ${JSON.stringify({ data })}`);
});

function listLeaks({ stdout, stderr }: Record<"stdout" | "stderr", string>): readonly string[] {
  const forms = Object.values(passwords).flatMap((password) => encodings.map(([, encode]) => encode(password)));
  // Reports shorten long values.
  return [...forms, releaseHeader].filter((form) => `${stdout}${stderr}`.includes(form.slice(0, 12)));
}

const attacks = Object.entries(channels).flatMap(([channel, print]) => [
  { channel, source: "looked-up", template: print(lookupAttempts.map((code) => `(${code})`)), flag: "--reset-values" },
  { channel, source: "stored", template: print(storedAttempts), flag: "--reuse-values" },
]);

test.each(attacks)("no $source Secret value reaches a report through $channel", async ({ template, flag }) => {
  project.write("chart/templates/web.yaml", template);
  const upgrade = `upgrade shop chart ${flag}`;
  expect(listLeaks(await project.tryHelm(`${upgrade} --dry-run=server --hide-secret`))).not.toEqual([]);
  for (const format of ["text", "json", "markdown"]) {
    const report = await project.printReport(`-o ${format} -- helm ${upgrade}`);
    expect(report.stdout + report.stderr).toMatch(/not checked|notChecked|will fail/i);
    expect(listLeaks(report)).toEqual([]);
  }
});

test("an upgrade without values gives a chart the stored Secret values only with --read-release", async () => {
  project.write("chart/templates/web.yaml", channels["object names"](storedAttempts));
  const command = "-o json -- helm upgrade shop chart";
  expect(listLeaks(await project.printReport(command))).toEqual([]);
  expect(listLeaks(await project.printReport(`--read-release ${command}`))).not.toEqual([]);
});
