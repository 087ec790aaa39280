/**
 * The units that a HelmRelease, an Application or a Flux Kustomization declares, in the editor and on the command line.
 */
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { listUnitResults } from "../../../../server/editor/store/unitResults.ts";
import { cli } from "../../../support/cli.ts";
import { liveCluster } from "../../../support/cluster.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { startSession } from "../../../support/session.ts";
import { objectOf } from "../../../support/snapshots.ts";

beforeEach(() => void vi.stubEnv("PATH", pathWithHelm()));
afterEach(() => vi.unstubAllEnvs());

type Tree = Readonly<Record<string, string>>;

const configMap = (name: string, color = "grey", metadata = ""): string =>
  `---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop${metadata}}\ndata:\n  color: ${color}\n`;
const managedBy = (manager: string): string =>
  `, managedFields: [{manager: ${manager}, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:color": {}}}}]`;
const ofHelm = (manager: string): string =>
  `, labels: {app.kubernetes.io/managed-by: Helm, helm.toolkit.fluxcd.io/name: shop, helm.toolkit.fluxcd.io/namespace: shop}, annotations: {meta.helm.sh/release-name: shop, meta.helm.sh/release-namespace: shop}${managedBy(manager)}`;
const byFlux = (name: string): string => configMap(name, "grey", ofHelm("helm-controller"));
const byArgo = (name: string): string =>
  configMap(
    name,
    "grey",
    `, annotations: {argocd.argoproj.io/tracking-id: "shop:/ConfigMap:shop/${name}"}${managedBy("argocd-controller")}`,
  );

const helmRelease = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: shop, namespace: shop}
spec:
  chart: {spec: {chart: ./shop, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}}
`;
const application = (...paths: readonly string[]): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop, namespace: argocd}
spec:
  destination: {name: in-cluster, namespace: shop}
  syncPolicy: {automated: {prune: true}, syncOptions: [ServerSideApply=true]}
  sources: [${paths.map((path) => `{repoURL: "https://example.org/shop.git", path: ${path}}`)}]
`;
const chart: Tree = {
  "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "shop/values.yaml": '{"dns": "Default", "color": "grey"}\n',
  "shop/templates/web.yaml": configMap("web", "{{ .Values.color }}").slice(4),
  "extra/extra.yaml": configMap("extra"),
};
const invalidValues: Tree = { "shop/values.yaml": '{"dns": "Other"}\n' };

/** `saved`: the live counterpart of the deployer's object. */
async function openDeployer(text: string, live: string, changes: Tree = {}, saved = text) {
  const entry = `{manager: kubectl, operation: Apply, ${text.split("\n")[0]}, fieldsType: FieldsV1, fieldsV1: {"f:spec": {}}}`;
  const resources = ["web", "extra", "old"].filter((name) => live.includes(`name: ${name},`));
  const status = `status: {resources: [${resources.map((name) => `{version: v1, kind: ConfigMap, namespace: shop, name: ${name}}`)}]}\n`;
  const controller = saved.replace("metadata: {", `metadata: {managedFields: [${entry}], `) + status;
  const { session, open, root } = startSession({
    ...chart,
    "deploy.yaml": text,
    "live/all.yaml": controller + live,
    ...changes,
  });
  onTestFinished(() => session.dispose());
  open("deploy.yaml", text);
  await session.waitForLiveReads("deploy.yaml");
  const plans = await session.getPlans("deploy.yaml");
  return { root, plans, gaps: plans.flatMap(({ gaps }) => gaps), status: await session.getStatus("deploy.yaml") };
}

function namesOf(
  units: readonly { objects: readonly { action: string; object: { name: string } }[] }[],
  wanted: string,
): string[] {
  return units.flatMap(({ objects }) =>
    objects.flatMap(({ action, object }) => (action === wanted ? object.name : [])),
  );
}

async function check(root: string): Promise<JsonReport> {
  return JSON.parse((await cli("check -f deploy.yaml --live live/all.yaml -o json", { cwd: root })).stdout);
}

describe("chart deletions", () => {
  test.each([
    ["a HelmRelease", helmRelease, byFlux("web") + byFlux("old"), {}],
    ["a HelmRelease that renders nothing", helmRelease, byFlux("old"), { "shop/templates/web.yaml": "" }],
    ["an Application", application("shop"), byArgo("web") + byArgo("old"), {}],
    [
      "an Application with two sources",
      application("extra", "shop"),
      byArgo("web") + byArgo("extra") + byArgo("old"),
      {},
    ],
  ])("are planned under %s", async (_, text, live, changes) => {
    const { root, plans, status } = await openDeployer(text, live, changes);
    expect(namesOf(plans, "delete")).toEqual(["old"]);
    expect(status).toMatchObject({ icon: "changes", text: expect.stringContaining("shop: 1 to delete") });
    expect(namesOf((await check(root)).units, "delete")).toEqual(["old"]);
  });

  test("are not inferred from a source that fails to render, and the other source is checked", async () => {
    const { root, plans, gaps } = await openDeployer(
      application("shop", "extra"),
      byArgo("web") + byArgo("extra"),
      invalidValues,
    );
    expect(plans.flatMap(({ findings }) => findings.map(({ message }) => message))).toContainEqual(
      expect.stringContaining("no such dns"),
    );
    expect(gaps.map(({ reason }) => reason)).toEqual(["shop also applies 1 object from other files"]);
    const { units } = await check(root);
    expect(namesOf([...plans, ...units], "delete")).toEqual([]);
    expect(namesOf(units, "unchanged")).toContain("extra");
  });
});

test("an unchanged HelmRelease shows that its chart changes an object", async () => {
  const { status } = await openDeployer(helmRelease, byFlux("web").replace("grey", "red"));
  expect(status).toMatchObject({ icon: "changes", text: expect.stringMatching(/^shop: 1 field would change/) });
});

test("a changed HelmRelease shows that its chart fails", async () => {
  const { status } = await openDeployer(
    `${helmRelease}  interval: 1m\n`,
    `${byFlux("web").replace("grey", "red")}immutable: true\n`,
    {},
    helmRelease,
  );
  expect(status).toMatchObject({ icon: "fails", text: expect.stringMatching(/^shop: /) });
});

test("a chart that cannot be rendered gives its reason", async () => {
  vi.stubEnv("PATH", "");
  const { gaps, status } = await openDeployer(`${helmRelease}  interval: 1m\n`, byFlux("web"), {}, helmRelease);
  expect(gaps).toMatchObject([
    { reason: expect.stringContaining("helm was not found"), nextStep: expect.stringContaining("program") },
  ]);
  expect(status?.text).toMatch(/would change, 1 not checked · /);
});

test("the objects that a Flux Kustomization's file does not affect are a gap until the workspace is checked", async () => {
  const text = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: extra, namespace: flux}
spec: {path: ./extra, postBuild: {substitute: {color: red}}}
`;
  const { gaps, plans } = await openDeployer(text, "", { "extra/web.yaml": configMap("web", `\${color}`) });
  expect(gaps.map(({ reason }) => reason)).toEqual(["extra also applies 1 object from other files"]);
  const checked = plans.map((plan) => ({ ...plan, gaps: [] }));
  const check = { plans: checked, editedFiles: new Set<string>(), isOutdated: false };
  const merged = listUnitResults(
    { version: 1, changes: { comparisons: [], isOutdated: false }, check },
    plans.map((plan) => ({ plan })),
  );
  expect(merged.flatMap(({ sourcedPlans }) => sourcedPlans.flatMap(({ plan }) => plan.gaps))).toEqual([]);
});

test("the menu offers to read a release that Helm applies server-side", async () => {
  const live = objectOf(configMap("web", "grey", ofHelm("helm")));
  const { cluster } = liveCluster(
    ({ name }) => (name === "web" ? live : undefined),
    () => undefined,
    0,
  );
  const { session, open } = startSession({}, { cluster });
  onTestFinished(() => session.dispose());
  open("web.yaml", `# field-manager: helm\n# apply-with: server-side\n${configMap("web").slice(4)}`);
  await session.waitForLiveReads("web.yaml");
  expect((await session.menuAt("web.yaml", 0))?.release).toEqual({ name: "shop", namespace: "shop", isKnown: false });
});

test("each overlay of a HelmRelease has its own deletions", async () => {
  const release = `${helmRelease}  valuesFrom: [{kind: ConfigMap, name: settings, valuesKey: color}]\n`;
  const overlay = (name: string, color: string): Tree => ({
    [`${name}/kustomization.yaml`]: "namespace: shop\nresources: [../base, settings.yaml]\n",
    [`${name}/settings.yaml`]: configMap("settings", `'{"color": "${color}"}'`),
  });
  const { session, open } = startSession({
    ...chart,
    "shop/templates/web.yaml": configMap("{{ .Values.color }}").slice(4),
    "base/release.yaml": release,
    "base/kustomization.yaml": "resources: [release.yaml]\n",
    ...overlay("dev", "green"),
    ...overlay("prod", "blue"),
    "live/all.yaml": byFlux("green") + byFlux("blue"),
  });
  onTestFinished(() => session.dispose());
  open("base/release.yaml", release);
  await session.waitForLiveReads("base/release.yaml");
  const plans = await session.getPlans("base/release.yaml");
  expect(namesOf(plans, "delete").sort()).toEqual(["blue", "green"]);
});
