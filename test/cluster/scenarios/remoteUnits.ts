/**
 * The ways in which Flux, Argo CD and helmfile name a remote chart. Each sets the value `color` to green, in the one
 * line that says so.
 */
import { configMap, deployerObject } from "../../support/catalog.ts";

export interface FormInputs {
  readonly namespace: string;
  readonly version: string;
  /** The addresses of the chart repository, the registry and the Git repository. */
  readonly http: string;
  readonly oci: string;
  readonly git: string;
}

export interface Form {
  readonly name: string;
  readonly tool: "flux" | "argo" | "helmfile";
  files(inputs: FormInputs): Readonly<Record<string, string>>;
}

export const ownRepository = "https://git.example.invalid/platform.git";

const helmRelease = ({ namespace }: FormInputs, ...spec: readonly string[]): string =>
  deployerObject("HelmRelease", "shop", "releaseName: shop", `targetNamespace: ${namespace}`, ...spec);
const fromRepository = (inputs: FormInputs, ...spec: readonly string[]): string =>
  deployerObject("HelmRepository", "charts", `url: ${inputs.http}`) +
  helmRelease(
    inputs,
    `chart: {spec: {chart: shop, version: ${inputs.version}, sourceRef: {kind: HelmRepository, name: charts}}}`,
    ...spec,
  );
const values = "values: {color: green}";

const destination = ({ namespace }: FormInputs): string => `destination: {name: in-cluster, namespace: ${namespace}}`;
const prune = "syncPolicy: {automated: {prune: true}}";
const application = (inputs: FormInputs, source: string): string =>
  deployerObject("Application", inputs.namespace, destination(inputs), prune, source);
const chart = (url: string, version: string, helm: string): string =>
  `{repoURL: "${url}", chart: shop, targetRevision: "${version}", helm: {${helm}}}`;
const withValuesFile = ({ http, version }: FormInputs): string =>
  `sources: [${chart(http, version, "ignoreMissingValueFiles: true, valueFiles: [gone.yaml, $values/prod.yaml]")}, {repoURL: "${ownRepository}", ref: values}]`;

/** The Application in the cluster, whose status lists what was synced. */
export function liveApplication(inputs: FormInputs): string {
  return application(inputs, withValuesFile(inputs));
}

export const forms: readonly Form[] = [
  { name: "HelmRepository", tool: "flux", files: (inputs) => ({ "release.yaml": fromRepository(inputs, values) }) },
  {
    name: "chartRef to an OCIRepository, with valuesFrom a generated ConfigMap",
    tool: "flux",
    files: (inputs) => ({
      "kustomization.yaml":
        "resources: [release.yaml, source.yaml]\nconfigMapGenerator: [{name: values, namespace: default, files: [prod.yaml], options: {disableNameSuffixHash: true}}]",
      "source.yaml": deployerObject(
        "OCIRepository",
        "shop",
        `url: ${inputs.oci}/shop`,
        `ref: {tag: ${inputs.version}}`,
      ),
      "release.yaml": helmRelease(
        inputs,
        "chartRef: {kind: OCIRepository, name: shop}",
        "valuesFrom: [{kind: ConfigMap, name: values, valuesKey: prod.yaml}]",
      ),
      "prod.yaml": "color: green\n",
    }),
  },
  {
    name: "GitRepository, with a targetPath",
    tool: "flux",
    files: (inputs) => ({
      "source.yaml": deployerObject("GitRepository", "charts", `url: ${inputs.git}`, `ref: {tag: ${inputs.version}}`),
      "values.yaml": configMap("values", "{wanted: green}"),
      "release.yaml": helmRelease(
        inputs,
        "chart: {spec: {chart: ./shop, sourceRef: {kind: GitRepository, name: charts}}}",
        "valuesFrom: [{kind: ConfigMap, name: values, valuesKey: wanted, targetPath: color}]",
      ),
    }),
  },
  {
    name: "postRenderers",
    tool: "flux",
    files: (inputs) => ({
      "release.yaml": fromRepository(
        inputs,
        "postRenderers: [{kustomize: {patches: [{target: {name: settings}, patch: '- {op: add, path: /data/color, value: green}'}]}}]",
      ),
    }),
  },
  {
    name: "a registry, with a parameter",
    tool: "argo",
    files: (inputs) => ({
      "app.yaml": application(
        inputs,
        `source: ${chart(inputs.oci.replace("oci://", ""), inputs.version, "parameters: [{name: color, value: green}]")}`,
      ),
    }),
  },
  {
    name: "$values",
    tool: "argo",
    files: (inputs) => ({ "app.yaml": liveApplication(inputs), "prod.yaml": "color: green\n" }),
  },
  {
    name: "an ApplicationSet",
    tool: "argo",
    files: (inputs) => ({
      "set.yaml": deployerObject(
        "ApplicationSet",
        "all",
        `generators: [{list: {elements: [{version: ${inputs.version}}]}}]`,
        `template: {metadata: {name: ${inputs.namespace}}, spec: {${destination(inputs)}, ${prune}, source: ${chart(inputs.http, "{{version}}", "valuesObject: {color: green}")}}}`,
      ),
    }),
  },
  {
    name: "an Application made by a chart",
    tool: "argo",
    files: (inputs) => ({
      "root.yaml": deployerObject(
        "Application",
        "root",
        "destination: {name: in-cluster, namespace: default}",
        "source: {path: apps}",
      ),
      "apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n",
      "apps/values.yaml": `version: ${inputs.version}\n`,
      "apps/templates/shop.yaml": liveApplication({ ...inputs, version: "{{ .Values.version }}" }),
      "prod.yaml": "color: green\n",
    }),
  },
  { name: "an Application that only the cluster has", tool: "argo", files: () => ({ "prod.yaml": "color: green\n" }) },
  {
    name: "a plain file",
    tool: "helmfile",
    files: ({ http, version, namespace }) => ({
      "helmfile.yaml": `repositories: [{name: acme, url: "${http}"}]\nreleases:\n- {name: shop, namespace: ${namespace}, chart: acme/shop, version: ${version}, values: [prod.yaml]}\n`,
      "prod.yaml": "color: green\n",
    }),
  },
  {
    name: "the output of helmfile build",
    tool: "helmfile",
    files: ({ oci, version, namespace }) => ({
      "<stdin>": `---\n#  Source: helmfile.yaml.gotmpl\n\nfilepath: helmfile.yaml.gotmpl\nhelmBinary: helm\nreleases:\n  - chart: ${oci}/shop\n    version: ${version}\n    name: shop\n    namespace: ${namespace}\n    values:\n      - color: green\n        text: '{{ literal }}'\ntemplates: {}\nrenderedvalues: {}\n`,
    }),
  },
];

export const password = "planted-password";

/** HelmReleases whose `color` is only known in the cluster. */
export function unknownValueForms(inputs: FormInputs): readonly Readonly<Record<string, string>>[] {
  // Each form has only its own key, since Flux fails a Kustomization whose variables include a name such as
  // `values.yaml`.
  const secret = (entry: string): string =>
    `apiVersion: v1\nkind: Secret\nmetadata: {name: keys}\nstringData: {${entry}}\n`;
  return [
    {
      "release.yaml": fromRepository(inputs, "valuesFrom: [{kind: Secret, name: keys}]"),
      "secret.yaml": secret(`values.yaml: "color: ${password}"`),
    },
    { "release.yaml": fromRepository(inputs, "values: {color: 'ENC[AES256_GCM,data:abc,type:str]'}") },
    {
      "app/release.yaml": fromRepository(inputs, `values: {color: 'dark-\${COLOR}'}`),
      "ks.yaml": deployerObject(
        "Kustomization",
        "apps",
        "path: app",
        "postBuild: {substituteFrom: [{kind: Secret, name: keys}]}",
      ),
      "secret.yaml": secret(`COLOR: ${password}`),
    },
  ];
}
