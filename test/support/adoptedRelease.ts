/** The chart and the saved objects of a release that Helm installed, and that Argo CD has applied since. */

const key = { apiVersion: "v1", kind: "ConfigMap" };

export function createAdoptedRelease(
  application: string,
  isInCluster: boolean,
  hasStatus = true,
): Readonly<Record<string, string>> {
  const toEntry = (manager: string, time: string, field: string) => ({
    ...{ manager, time, operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1" },
    fieldsV1: { "f:data": { [`f:${field}`]: {} } },
  });
  const metadata = {
    name: "settings",
    namespace: "shop",
    labels: { "app.kubernetes.io/managed-by": "Helm" },
    annotations: {
      "meta.helm.sh/release-name": "web",
      "meta.helm.sh/release-namespace": "shop",
      "argocd.argoproj.io/tracking-id": `${application}:/ConfigMap:shop/settings`,
    },
    managedFields: [
      toEntry("helm", "2026-01-01T00:00:00Z", "zone"),
      toEntry("argocd-controller", "2026-01-02T00:00:00Z", "level"),
    ],
  };
  const liveApplication = {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    metadata: { name: application, namespace: "argocd", uid: "1" },
    spec: { destination: { server: "https://kubernetes.default.svc", namespace: "shop" } },
    ...(hasStatus && {
      status: { resources: [{ version: "v1", kind: "ConfigMap", namespace: "shop", name: "settings" }] },
    }),
  };
  return {
    "web/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "web/values.yaml": '{"dns": "None"}\n',
    "web/templates/web.yaml":
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {zone: north, level: info}\n",
    "live/settings.json": JSON.stringify({ ...key, metadata, data: { zone: "north", level: "debug" } }),
    ...(isInCluster && { "live/application.json": JSON.stringify(liveApplication) }),
  };
}
