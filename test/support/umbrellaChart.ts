/**
 * A workspace whose only object comes from a remote dependency, and conflicts with its saved live object at the user's
 * value.
 */
const configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: shop\n";
const entry = (manager: string, key: string): string =>
  `  - {manager: ${manager}, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:${key}": {}}}}\n`;
const live = `${configMap}  labels: {app.kubernetes.io/managed-by: Helm}
  annotations: {meta.helm.sh/release-name: shop, meta.helm.sh/release-namespace: shop}
  managedFields:
${entry("helm", "size")}${entry("painter", "color")}data: {size: small, color: red}
`;

/** The files of the dependency, to publish as `web` 1.0.0. */
export const dependencyFiles: Readonly<Record<string, string>> = {
  "Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
  "templates/web.yaml": `${configMap}data:\n  size: small\n  color: {{ .Values.color }}\n`,
};

export function createUmbrellaFiles(repository: string): Readonly<Record<string, string>> {
  return {
    ".field-ownership.yaml":
      "paths:\n- path: shop/**\n  release: shop\n  namespace: shop\n  values: shop/values.yaml\n",
    "shop/Chart.yaml": `apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies:\n- {name: web, version: 1.0.0, repository: "${repository}"}\n`,
    "shop/values.yaml": "web:\n  color: blue\n",
    "live/web.yaml": live,
  };
}
