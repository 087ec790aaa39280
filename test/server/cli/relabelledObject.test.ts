/** An object with the release's annotations, whose label `managed-by` an operator has changed. */
import { afterEach, expect, test, vi } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";

afterEach(() => vi.unstubAllEnvs());

const label = "app.kubernetes.io/managed-by";
const manifest = `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n  labels:\n    ${label}: Helm\n    tier: web\ndata: {zone: north}\n`;

async function run(command: string, hasUninstalledRelease = false): Promise<string> {
  const toEntry = (manager: string, fieldsV1: object) => ({
    ...{ manager, fieldsV1, operation: "Update", apiVersion: "v1", fieldsType: "FieldsV1" },
    time: "2026-01-01T00:00:00Z",
  });
  const metadata = {
    name: "settings",
    namespace: "shop",
    labels: { [label]: "shop-operator", tier: "web" },
    annotations: { "meta.helm.sh/release-name": "web", "meta.helm.sh/release-namespace": "shop" },
    managedFields: [
      toEntry("helm", { "f:data": { "f:zone": {} }, "f:metadata": { "f:labels": { "f:tier": {} } } }),
      toEntry("shop-operator", { "f:metadata": { "f:labels": { [`f:${label}`]: {} } } }),
    ],
  };
  const releaseSecret = {
    apiVersion: "v1",
    kind: "Secret",
    type: "helm.sh/release.v1",
    metadata: {
      name: "sh.helm.release.v1.web.v1",
      namespace: "shop",
      uid: "1",
      labels: { owner: "helm", name: "web", status: "uninstalled", version: "1" },
    },
  };
  const { root } = folderWith({
    "web/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "web/values.yaml": '{"dns": "None"}\n',
    "web/templates/web.yaml": manifest,
    "released.yaml": manifest,
    "live/settings.json": JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { zone: "north" } }),
    ...(hasUninstalledRelease && { "live/release.json": JSON.stringify(releaseSecret) }),
  });
  vi.stubEnv("PATH", pathWithHelm());
  const flags = "--helm web --release web -n shop --reset-values --live live";
  const { stdout, stderr } = await cli(`${command} ${flags}`, { cwd: root });
  return command.includes("-o json") ? stdout : stdout + stderr;
}

test("it fails the install of a release that is not installed", async () => {
  const output = await run("check", true);
  expect(output).toMatch(/✗ .*release web is not installed \(invalid ownership metadata\)/);
  expect(output).not.toContain("with --read-release");
});

test("it is not checked while the release is unknown", async () => {
  expect(await run("check")).toContain("not checked: it lacks Helm's label");
});

test("it is upgraded if the last release has it", async () => {
  expect(await run("check --released released.yaml")).toMatch(/^The upgrade .* will undo 1 change/m);
});

test("no choice edits the label, which Helm sets regardless", async () => {
  const { fields } = JSON.parse(await run("resolve -o json --released released.yaml"));
  expect(fields).toMatchObject([{ resolutions: [{ intent: "keep-mine" }] }]);
});
