/** A hover in the source of an overlay or a chart is about the field under the cursor. */

import { afterEach, expect, test, vi } from "vitest";
import { pathWithHelm } from "../../../support/helm.ts";
import { startSession } from "../../../support/session.ts";

// Other test files run in the same process.
afterEach(() => vi.unstubAllEnvs());

const header = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: shop\n";
const entry = (manager: string, operation: string, keys: readonly string[]): string =>
  JSON.stringify({
    manager,
    operation,
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: { "f:data": Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) },
  });

async function hoverIn(files: Record<string, string>, name: string, word: string): Promise<string | undefined> {
  const { session, open } = startSession(files, { settings: { apply: { manager: "ci", with: "server-side" } } });
  const text = files[name] ?? "";
  open(name, text);
  await session.waitForLiveReads(name);
  return (await session.hoverAt(name, text.indexOf(word) + 1))?.markdown.replaceAll("\\", "");
}

const overlay = {
  "base/kustomization.yaml": "resources: [config.yaml]\n",
  "base/config.yaml": `${header}data:\n  PORT: "80"\n  # a remark\n  TLS: "on"\n  MODE: base\n  URL: local\n`,
  "prod/kustomization.yaml": "resources: [../base]\npatches: [{path: first.yaml}, {path: second.yaml}]\n",
  "prod/first.yaml": `${header}data:\n  TLS: "on"\n  MODE: first\n  URL: shop\n`,
  "prod/second.yaml": `${header}data:\n  MODE: second\n`,
  "live/web.yaml": `${header}  managedFields:
    - ${entry("ci", "Apply", ["PORT", "TLS", "MODE"])}
    - ${entry("kubectl-patch", "Update", ["URL"])}
data: {PORT: "80", TLS: "on", MODE: second, URL: www}
`,
};

test("a value that the overlay repeats has its own manager, and names the overlay's line", async () => {
  expect(await hoverIn(overlay, "base/config.yaml", "TLS")).toBe(
    "**Set by this file**  \nci (Apply) · live/web.yaml · prod sets it too (first.yaml, line 7)",
  );
});

test("a patch's value that a later patch replaces says so", async () => {
  expect(await hoverIn(overlay, "prod/first.yaml", "MODE")).toContain(
    'prod sets "second" instead (second.yaml, line 7)',
  );
});

test("a comment inside a map has no hover, and the map's key has its own", async () => {
  expect(await hoverIn(overlay, "base/config.yaml", "a remark")).toBeUndefined();
  expect(await hoverIn(overlay, "base/config.yaml", "\ndata")).toContain("this file (3 fields) and kubectl patch (1)");
});

test("a line that prints several fields names the one that has a finding", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const chart = {
    ".field-ownership.yaml": "paths:\n- {path: shop/**, release: store, namespace: shop, values: prod.yaml}\n",
    "prod.yaml": '{"level": "warning"}\n',
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/values.yaml": '{"level": "info",\n"dns": "Default"}\n',
    "shop/templates/web.yaml": `${header}data:\n  API: {{ .Values.level }}\n  WORKER: {{ .Values.level }}\n`,
    "live/web.yaml": `${header}  labels: { app.kubernetes.io/managed-by: Helm }
  annotations: { meta.helm.sh/release-name: store, meta.helm.sh/release-namespace: shop }
  managedFields:
    - ${entry("ci", "Apply", ["API"])}
    - ${entry("log-tuner", "Update", ["WORKER"])}
data: {API: warning, WORKER: debug}
`,
  };
  expect(await hoverIn(chart, "prod.yaml", "level")).toBe("WORKER of ConfigMap web: live/web.yaml");
});
