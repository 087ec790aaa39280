/** A Flux repository of many applications, each with a base of six objects, a patched overlay and a Kustomization. */

export function monorepoFiles(folder: string, count: number): Record<string, string> {
  const files = Array.from({ length: count }, (_, index) => Object.entries(applicationFiles(`app${index}`))).flat();
  return Object.fromEntries(files.map(([name, text]) => [`${folder}/${name}`, text]));
}

function applicationFiles(app: string): Record<string, string> {
  const configs = [0, 1, 2, 3, 4].map((index) => ({
    name: `config${index}.yaml`,
    text: `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${app}-${index}}\ndata: {mode: fast}\n`,
  }));
  return {
    ...Object.fromEntries(configs.map(({ name, text }) => [`apps/${app}/base/${name}`, text])),
    [`apps/${app}/base/deployment.yaml`]: deploymentText(app, "main:1"),
    [`apps/${app}/base/kustomization.yaml`]: `resources: [deployment.yaml, ${configs.map(({ name }) => name).join(", ")}]\n`,
    [`apps/${app}/prod/size.yaml`]: `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: ${app}}\nspec:\n  replicas: 3\n`,
    [`apps/${app}/prod/kustomization.yaml`]: "namespace: default\nresources: [../base]\npatches: [{path: size.yaml}]\n",
    [`clusters/prod/${app}.yaml`]: `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: ${app}, namespace: flux-system}
spec:
  interval: 5m
  prune: true
  path: ./apps/${app}/prod
  sourceRef: {kind: GitRepository, name: flux-system}
`,
  };
}

export function deploymentText(name: string, image: string): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers: [{name: main, image: '${image}'}]
`;
}
