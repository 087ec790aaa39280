/** An upgrade that reuses stored values: the chart gets the settings, and stand-ins for the credentials. */
import { describe, expect, test } from "vitest";
import { postRendererScript } from "../../shared/manifest/postRendererTexts.ts";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const password = ["Zq7", "example", "Pw93x"].join("-");
/** No name or form says that it is a credential, but only a Secret holds it. */
const phrase = "blue-harbour-lantern";

const printConfigMap = (data = ""): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shop\ndata:\n  level: {{ .Values.level | quote }}\n${data}`;
const claim = `apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: uploads
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
`;
const secret = `apiVersion: v1
kind: Secret
metadata:
  name: shop
data:
  password: {{ .Values.password | b64enc }}
  url: {{ printf "db://shop:%s@db" .Values.password | b64enc }}
stringData:
  greeting: {{ .Values.greeting | trim }}
`;
const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
      annotations:
        checksum/secret: {{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum }}
    spec:
      containers:
        - name: app
          image: example.test/app:{{ .Values.tag }}
          env:
            - name: DB_PASSWORD
              value: {{ .Values.password | quote }}
`;

async function install(files: Readonly<Record<string, string>> = {}, storedPassword = password) {
  const project = createHelmProject(cluster, "helm4");
  const chart = {
    "Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "values.yaml": "level: info\ntag: v1\n",
    "templates/settings.yaml": printConfigMap(),
    "templates/secret.yaml": secret,
    "templates/web.yaml": deployment,
    "templates/claim.yaml": claim,
    ...files,
  };
  for (const [name, text] of Object.entries(chart)) project.write(`chart/${name}`, text);
  await project.helm(
    `install shop chart --create-namespace --set level=debug,password=${storedPassword},greeting=${phrase}`,
  );
  return { ...project, check: (flags = "") => project.check(`--helm chart --release shop ${flags}`.trim()) };
}

const unchanged = {
  "ConfigMap shop": "unchanged",
  "Secret shop": "unchanged",
  "Deployment shop": "unchanged",
  "PersistentVolumeClaim uploads": "unchanged",
};

test("fields that copy, encode or hash a credential are shown to stay, and the settings are compared", async () => {
  const { check, kubectl, tryHelm } = await install();
  expect(await check("--strict")).toMatchObject({ code: 0, actions: unchanged, gaps: [] });
  const bumped = await check("--strict --reuse-values --set tag=v2");
  expect(bumped).toMatchObject({ code: 0, actions: { ...unchanged, "Deployment shop": "update" } });
  expect(bumped.stdout).not.toContain(password);

  await kubectl('patch configmap shop -p {"data":{"level":"trace"}}');
  await kubectl("set env deployment/shop DB_PASSWORD=other");
  const conflicting = await check("--show-hidden");
  expect(conflicting).toMatchObject({ code: 1, actions: { "ConfigMap shop": "fail", "Deployment shop": "fail" } });
  expect(conflicting.stdout + conflicting.stderr).not.toContain(password);
  expect((await tryHelm("upgrade shop chart")).stderr).toContain("conflict");
});

test("a renamed claim is a loss of data", async () => {
  const { check, write } = await install();
  write("chart/templates/claim.yaml", claim.replace("uploads", "shop-uploads"));
  expect(await check("--reuse-values --fail-on data-loss")).toMatchObject({
    code: 1,
    actions: { "PersistentVolumeClaim uploads": "delete" },
  });
});

describe("a changed template learns nothing of a credential", () => {
  test.each([
    ["encodes it", "  note: {{ print .Values.password .Values.greeting | b32enc | quote }}\n"],
    ["cuts it", "  note: {{ .Values.password | trunc 3 | quote }}\n"],
    ["branches on it", '{{- if hasPrefix "Zq7" .Values.password }}\n  note: right\n{{- end }}\n'],
    [
      "branches on it in a helper",
      '{{- define "t" }}{{ if contains "Zq7" .v.password }}x{{ end }}{{ end }}\n{{- if include "t" (dict "v" .Values) }}\n  note: right\n{{- end }}\n',
    ],
  ])("that %s, and its object is not said to stay", async (_, data) => {
    const reports = await Promise.all(
      [password, password.replace("Zq7", "Ab1")].map(async (storedPassword) => {
        const { check, write, printReport, namespace } = await install({}, storedPassword);
        write("chart/templates/settings.yaml", printConfigMap(data));
        const { actions } = await check();
        expect(actions["ConfigMap shop"]).not.toBe("unchanged");
        expect(actions).toMatchObject({ "Secret shop": "unchanged", "Deployment shop": "unchanged" });
        const { stdout, stderr } = await printReport("--helm chart --release shop -o plan --verbose --show-hidden");
        return (stdout + stderr).replaceAll(namespace, "");
      }),
    );
    expect(reports[0]).toBe(reports[1]);
    // "LJYTOLLF" is the password's start in base32.
    expect(reports[0]).not.toMatch(/LJYTOLLF|Zq7-|harbour/);
  });

  test("by a patch that copies it, while a patched object keeps its own", async () => {
    const { check, write } = await install();
    const patches = [
      {
        target: { kind: "Secret" },
        patch: [
          { op: "add", path: "/metadata/annotations", value: {} },
          { op: "copy", from: "/data/password", path: "/metadata/annotations/note" },
        ],
      },
      {
        target: { kind: "Deployment" },
        patch: [{ op: "add", path: "/spec/template/spec/containers/0/env/0", value: { name: "ZONE", value: "a" } }],
      },
    ].map(({ target, patch }) => `- ${JSON.stringify({ target, patch: JSON.stringify(patch) })}\n`);
    write("post/patches.yaml", `patches:\n${patches.join("")}`);
    write("post/post-render.sh", postRendererScript);
    const { stdout, stderr, actions } = await check("--post-renderer=sh --post-renderer-args=post/post-render.sh");
    expect(actions).toMatchObject({ "Secret shop": "notChecked", "Deployment shop": "update" });
    expect(stdout + stderr).not.toMatch(new RegExp(`${password}|${btoa(password)}|DB_PASSWORD`));
  });

  test("by listing guesses", async () => {
    const { write, printReport } = await install();
    write("chart/templates/settings.yaml", printConfigMap(`  first: ${phrase}\n  second: red-harbour-lantern\n`));
    const { stdout } = await printReport("--helm chart --release shop -o plan");
    expect([stdout.includes(phrase), stdout.includes("red-harbour-lantern")]).toEqual([true, true]);
  });
});

test("the installed chart is rendered, but not with values that hold a template", async () => {
  const { write, printReport } = await install();
  write(".git/config", "");
  write(".field-ownership.yaml", "paths:\n- {path: prod.yaml, release: shop, chart: installed}\n");
  async function checkWithLevel(level: string): Promise<string> {
    write("prod.yaml", `level: "${level}"\npassword: other\ngreeting: hello\n`);
    return (await printReport("-f prod.yaml -o plan")).stdout;
  }
  expect(await checkWithLevel("warn")).toContain("debug → warn");
  expect(await checkWithLevel("{{ .Files }}")).toContain("the values hold a template");
});

test("an object that a credential decides on is not taken for deleted", async () => {
  const { check } = await install({
    "templates/claim.yaml": `{{- if hasPrefix "Zq7" .Values.password }}\n${claim}{{- end }}\n`,
  });
  const { findings, gaps, code } = await check("--strict");
  expect(findings.filter((finding) => finding.includes("error"))).toEqual([]);
  expect(gaps.join()).toContain("a stored value that may be secret");
  expect(code).toBe(1);
  expect(await check("--strict --read-release")).toMatchObject({ code: 0, actions: unchanged });
});

test.each([
  ["a schema", { "values.schema.json": '{"properties": {"password": {"pattern": "^Zq7"}}}' }, []],
  [
    "a check",
    { "templates/check.yaml": '{{ if ne (len .Values.password) 17 }}{{ fail "wrong length" }}{{ end }}' },
    [],
  ],
  // Nothing is rendered then, so it is not known that the PVC stays.
  [
    "a function",
    { "templates/check.yaml": '{{ $_ := index (splitList "-" .Values.password) 2 }}' },
    ["chart/Chart.yaml:1 warning removes-object"],
  ],
])("%s that rejects only the stand-in is no error of the chart", async (_, files, expectedFindings) => {
  const { check } = await install(files);
  const { findings, stdout, stderr } = await check();
  expect(findings).toEqual(expectedFindings);
  expect(stdout + stderr).not.toContain("Correct this");
  if (expectedFindings.length > 0) expect(await check("--read-release")).toMatchObject({ code: 0, findings: [] });
});
