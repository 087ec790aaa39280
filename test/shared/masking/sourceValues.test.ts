/** What a code frame and the diff of an edit show of a file. */
import { expect, test } from "vitest";
import { hashWithProcessKey } from "../../../server/io/files/processDigest.ts";
import { decideMasking } from "../../../shared/masking/hiddenValues.ts";
import { createSourceRedactor } from "../../../shared/masking/sourceValues.ts";
import { maskText } from "../../../shared/masking/tokens.ts";

/** The release has a Secret with the value "swordfish". */
const secrets = [{ text: maskText("swordfish", hashWithProcessKey), isSuspected: false }];
/** Its other objects have these texts. */
const settings = {
  list: () => ({
    texts: new Set(["eu-north-1", "3", "1.20", "web", "info", "90%", "swordfish", "db-login", "token"]),
    references: new Set(["db-login", "token", "swordfish"]),
  }),
  readsConfigMaps: true,
};
const { written } = decideMasking({ written: secrets, live: [] }, hashWithProcessKey, { settings });
const redact = createSourceRedactor({ written, inNewLine: () => [], outsideManifest: () => [] });

const random = ["Xq7Lp2Vw9Z", "kRt5Yb8Nc3"].join("");
const release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nspec:\n";

/** What is hidden stands between « and ». */
function checkRedaction(file: string, marked: string): void {
  const dotted = marked.replace(/«(.*?)»/g, (_, part) => part.replace(/\S/g, "•"));
  expect(redact(file, marked.replace(/[«»]/g, ""))).toBe(dotted);
}

test.each([
  "AWS_REGION: eu-north-1 # the Secret is elsewhere\nreplicas: 3\nimage: {tag: '1.20', user: web}\n",
  "db:\r\n  password: «hunter2»\r\n  word: «swordfish»\r\n",
  "config: |\n  disk.watermark: 90%\n  tls.key_password: «hunter2»\n",
  `apiVersion: v1\nhook: https://chat.example.com/«${random}» # was «${random}»\n`,
  `${release}  values: {word: «swordfish», level: info}\n  valuesFrom:\n  - kind: Secret\n    name: web\n`,
  "apiVersion: v1\nkind: Pod\ndata:\n  {{- if .Values.a }}\n  level: info\n  token: «hunter2»\n  {{- end }}\n",
  "broken: «[»\npassword: «hunter2»\n",
  "conn: «abc»\npin: «7»\nreplicas: 3\nenabled: false\n# conn: «old»\n",
  "web: {conn: «abc», replicas: 3, list: [«abc», info]}\n",
  "conn: «abc»\nreplicas: {{ .Values.count }}\n",
  "port: 5432\nratio: 0.25\nssl: on\nmode: disabled\nsize: 8Gi\nbytes: 1048576\ncode: «73914526»\n",
  "existingSecretKey: token\npasswordSecret: db-login\npassword: «token»\napiKey: «web»\njwtSecret: «swordfish»\n",
  "apiVersion: v1\nspec:\n  command: [mysql]\n  args:\n  - -p«it's open»\n  - shop\n",
  "apiVersion: v1\nspec:\n  args: ['-u', 'ann:«open»', 'https://example.com']\n",
  "PIN=«123»\nLEVEL=info\n",
  `${release}  interval: 5m\n  values:\n    conn: «abc»\n    replicas: 3\n`,
  `${release}  x: &shared {conn: «abc»}\n  values: *shared\n`,
  "apiVersion: v1\nkind: Application\nspec:\n  path: chart\n  helm:\n    values: |\n      conn: «abc»\n      replicas: 3\n",
  "apiVersion: v1\nkind: Application\nspec:\n  helm:\n    parameters: [{name: conn, value: «abc»}]\n",
  "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: source}\ndata:\n  prod: |\n    conn: «abc»\n    replicas: 3\n",
  "releases:\n- name: shop\n  chart: ./chart\n  values: [prod.yaml, {persistence: false, conn: «abc»}]\n",
  "- op: replace\n  path: /spec/values/conn\n  value: «abc»\n",
  "apiVersion: v1\nkind: Deployment\nspec:\n  paused: true\n  replicas: 2\n",
])("%j", (marked) => checkRedaction("input.yaml", marked));

test.each([
  "secretGenerator:\n- name: db\n  literals:\n  - «word=open»\nnamespace: shop\n",
  "patches:\n- target: {kind: Secret}\n  patch: |\n    - op: add\n      path: /data/a\n      value: «b3Blbg==»\n",
  "patches:\n- patch: |\n    kind: HelmRelease\n    spec:\n      values:\n        conn: «abc»\n      interval: 5m\n",
  "patches:\n- patch: |\n    # Was another value: «abc»\n    - op: replace\n      path: /spec/a\n      value: «def»\n",
  "patches:\n- patch: |\n    spec:\n      values:\n    # a remark\n        conn: «abc»\n      interval: 5m\n",
  "helmCharts:\n- name: shop\n  valuesInline:\n    conn: «abc»\n    replicas: 3\n",
  "resources:\n- https://«PLANTED»@a.test/x@v1\n- https://u:«PL@NTED»@a.test\n- oci://a.test/x@sha256:0\n",
])("in a kustomization, %j", (marked) => checkRedaction("/a/kustomization.yaml", marked));

test.each([
  "kind: Secret\nstringData:\n{{- if .Values.a }}\n  a: «open»\n  b: {{ .Values.b }}\n{{- end }}\ntype: Opaque\n",
  '{{- $conn := «"abc" }}»\nkind: Secret\nstringData:\n  a: {{ $conn }}\n',
])("in a template, %j", (marked) => checkRedaction("/chart/templates/a.yaml", marked));

test("values that are commented out in a helmfile's template stay hidden", () =>
  checkRedaction("/a/helmfile.yaml.gotmpl", "releases:\n{{- if .A }}\n# values:\n  «# - conn: abc»\n{{- end }}\n"));

test("an edit shows the value that it writes, and not its neighbour", () => {
  const before = "web: {conn: abc, size: 3}\n";
  expect(redact("values.yaml", before.replace("3", "9"), before)).toBe("web: {conn: •••, size: 9}\n");
});

test("a Secret shows its keys", () => {
  const text = "apiVersion: v1\nkind: Secret\nmetadata: {name: db, namespace: shop}\nstringData:\n  user: app\n";
  expect(redact("db.yaml", text)).toBe(text.replace("app", "•••"));
});
