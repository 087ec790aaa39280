/** What the diff of an edit shows of a file. */
import { expect, test } from "vitest";
import { hashWithProcessKey } from "../../../server/io/files/processDigest.ts";
import { decideMasking } from "../../../shared/masking/hiddenValues.ts";
import { createSourceRedactor } from "../../../shared/masking/sourceValues.ts";
import { maskText } from "../../../shared/masking/tokens.ts";

/** The release has a Secret with the value "swordfish". */
const secrets = [{ text: maskText("swordfish", hashWithProcessKey), isSuspected: false }];
const { written } = decideMasking({ written: secrets, live: [] }, hashWithProcessKey);
const redact = createSourceRedactor({ written, inNewLine: () => [], outsideManifest: () => [] });

const random = ["Xq7Lp2Vw9Z", "kRt5Yb8Nc3"].join("");
const release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nspec:\n";

/** What is hidden stands between « and ». */
test.each([
  "AWS_REGION: eu-north-1 # the Secret is elsewhere\nreplicas: 3\nimage: {tag: '1.20', user: web}\n",
  "db:\r\n  password: «hunter2»\r\n  word: «swordfish»\r\n",
  "config: |\n  disk.watermark: 90%\n  tls.key_password: «hunter2»\n",
  `hook: https://chat.example.com/«${random}» # was «${random}»\n`,
  `${release}  values: {word: «swordfish», level: info}\n  valuesFrom:\n  - kind: Secret\n    name: web\n`,
  "kind: ConfigMap\ndata:\n  {{- if .Values.a }}\n  level: info\n  token: «hunter2»\n  {{- end }}\n",
  "kind: Secret\nstringData:\n{{- if .Values.a }}\n  a: «open»\n  b: {{ .Values.b }}\n{{- end }}\ntype: Opaque\n",
  "secretGenerator:\n- name: db\n  literals:\n  - «word=open»\nnamespace: shop\n",
  "patches:\n- target: {kind: Secret}\n  patch: |\n    - op: add\n      path: /data/a\n      value: «b3Blbg==»\n",
  "broken: [\npassword: «hunter2»\n",
])("%j", (marked) => {
  expect(redact(marked.replace(/[«»]/g, ""))).toBe(marked.replace(/«(.*?)»/g, (_, part) => "•".repeat(part.length)));
});

test("a Secret shows its keys", () => {
  const text = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  user: app\n";
  expect(redact(text)).toBe(text.replace("app", "•••"));
});
