/** What the charts of a kustomization learn about the cluster. */
import { expect, test } from "vitest";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { configMap, deployerObject, openCatalog } from "../../../support/catalog.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { pathWithKubectl } from "../../../support/kubectl.ts";

const echoFlags = `const flags = process.argv.filter((one) => /^--(kube-version|api-versions)/.test(one)).join(" ");
console.log("---\\n# Source: shop/templates/map.yaml\\napiVersion: v1\\nkind: ConfigMap\\nmetadata: {name: a}\\ndata: {flags: '" + flags + "'}");`;
const application = { "shop.yaml": deployerObject("Application", "shop", "source: {path: app}") };

test.each([
  ["Argo CD", application, "kubeVersion: 1.25.0", "--kube-version=v1.31.0 --api-versions=example.org/v1"],
  ["kustomize", {}, "kubeVersion: 1.25.0", "--kube-version=1.25.0"],
  ["kustomize without a kubeVersion", {}, "", "--kube-version=v1.31.0"],
])(
  "a chart of helmCharts is rendered with the capabilities that apply under %s",
  async (_, deployer, option, flags) => {
    const tree = {
      ...deployer,
      "app/kustomization.yaml": `helmCharts: [{name: shop, ${option}}]`,
      "app/charts/shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
      "app/charts/shop/templates/map.yaml": configMap("a", '{flags: "{{ .Capabilities.KubeVersion }} example.org"}'),
    };
    const it = await openCatalog(tree, { env: { PATH: `${pathWithHelm(echoFlags)}:${pathWithKubectl()}` } });
    it.catalog.setChartClusterLookup({
      listReleases: async () => [],
      findCapabilities: async () => ({ kubeVersion: "v1.31.0", apiVersions: ["example.org/v1"] }),
      findNamespace: async () => undefined,
      hasRelease: async () => undefined,
      readLookup: async () => undefined,
    });
    const [rendered] = await Promise.all(
      it.using("app/kustomization.yaml").map((unit) => it.catalog.render(unit, { trace: "objects" })),
    );
    expect(rendered?.rendering.objects.map(({ value }) => stringAt(value, "data", "flags"))).toEqual([flags]);
    expect(rendered?.rendering.leftOut).toBeUndefined();
  },
);
