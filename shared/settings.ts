/** The types of the `fieldOwnership.*` settings. */
export interface Settings {
  readonly "apply.manager": string;
  readonly "apply.with": "auto" | "server-side" | "client-side" | "helm3";
  readonly "apply.force": "auto" | "on" | "off";
  readonly "live.files": readonly string[];
  readonly "cluster.connect": "ask" | "auto" | "off";
  readonly "cluster.kubeconfig": string;
  readonly "cluster.context": string;
  readonly "cluster.namespace": string;
  readonly "changes.enabled": boolean;
  readonly "changes.base": string;
  readonly "verify.onSave": boolean;
  readonly "rules.severities": Readonly<Record<string, string>>;
  readonly "owners.inline": "currentLine" | "all" | "off";
  readonly "owners.liveValues": boolean;
  readonly "fetch.allowedHosts": readonly string[];
  readonly "fetch.mirrors": Readonly<Record<string, string>>;
  readonly "tools.kubectl": string;
  readonly "tools.kustomize": string;
  readonly "tools.helm": string;
  /**
   * Not a user setting: the client reports which cluster option came from workspace settings rather than user settings.
   */
  readonly "cluster.chosenByWorkspace"?: "kubeconfig" | "context";
}

export interface SettingDefinition<T> {
  readonly default: T;
  /** Markdown, shown in the settings editor. */
  readonly description: string;
  readonly values?: readonly T[];
  /** The workspace's value is ignored until the workspace is trusted. */
  readonly restricted?: true;
  /**
   * `application`: only user settings can set it, never a workspace, even a trusted one. `machine`: the same, but per
   * machine. `resource`: each workspace folder can set its own value.
   */
  readonly scope?: "application" | "machine" | "resource";
}

/** Every setting with its default; `contributes.configuration` of package.json is generated from it. */
export const settings: { readonly [Name in keyof Settings]: SettingDefinition<Settings[Name]> } = {
  "apply.manager": {
    default: "auto",
    scope: "resource",
    description:
      "Who applies your manifests: the name of the field manager, such as `kubectl` or `team-cd`. `auto`: detected for each object. A comment `# field-manager: NAME` in the file wins over this setting, and so does `.field-ownership.yaml`.",
  },
  "apply.with": {
    default: "auto",
    values: ["auto", "server-side", "client-side", "helm3"],
    scope: "resource",
    description:
      "How your manifests are applied. `client-side` is plain `kubectl apply`, `helm3` an upgrade by Helm 3. `auto`: detected for each object. A comment `# apply-with: client-side` in the file wins over this setting, and so does `.field-ownership.yaml`.",
  },
  "apply.force": {
    default: "auto",
    values: ["auto", "on", "off"],
    scope: "resource",
    description:
      "Whether your applies take fields that others set, as `--force-conflicts` does. `auto`: the tool's default. Flux and Argo CD force, kubectl and Helm don't.",
  },
  "live.files": {
    default: [],
    description:
      "Dumps of live objects to compare with instead of a cluster: files made by `kubectl get … -o yaml --show-managed-fields`, as globs relative to the workspace folder. An object that is in a dump is not read from the cluster.",
  },
  "cluster.connect": {
    default: "ask",
    values: ["ask", "auto", "off"],
    restricted: true,
    scope: "application",
    description:
      'When objects and Helm releases are read from your clusters, in trusted workspaces. `ask`: once you chose "Connect to Cluster" for a context. That is remembered on this machine, and you are asked again before another server, file or program is used. `auto`: without asking, except where a workspace brings the context. `off`: never.',
  },
  "cluster.kubeconfig": {
    default: "",
    restricted: true,
    scope: "resource",
    description: "Path of the kubeconfig. Empty: the one that kubectl uses (`KUBECONFIG`, then `~/.kube/config`).",
  },
  "cluster.context": {
    default: "",
    restricted: true,
    scope: "resource",
    description:
      "The context whose cluster your manifests belong to. Empty: the current context. `.field-ownership.yaml` can name another for some paths.",
  },
  "cluster.namespace": {
    default: "",
    restricted: true,
    scope: "resource",
    description:
      "The namespace for objects that have none. Empty: the context's namespace. `.field-ownership.yaml` can name another for some paths.",
  },
  "changes.enabled": {
    default: true,
    description:
      "In a trusted Git workspace, plan all your changes in the background, for the Changes view and the verdicts of open files.",
  },
  "changes.base": {
    default: "",
    description:
      "The branch that your changes are compared with, such as `origin/staging`. Empty: the branch that yours was created from, and otherwise the default branch.",
  },
  "verify.onSave": {
    default: false,
    restricted: true,
    scope: "application",
    description:
      "After each save, ask the cluster whether it would accept the file. That is a dry run: it changes nothing, but needs the right to `patch` the objects. The result appears above each object.",
  },
  "rules.severities": {
    default: {},
    scope: "resource",
    description:
      'How serious each finding is, by its code: `{"apply-conflict": "warning"}`. Choose `error`, `warning`, `information`, `hint` or `off`. `.field-ownership.yaml` can say otherwise for some paths.',
  },
  "owners.inline": {
    default: "currentLine",
    values: ["currentLine", "all", "off"],
    description:
      "Where a note at the end of the line names other managers of a field. Editors other than VS Code show it as an inlay hint on all such lines, unless this is `off`.",
  },
  "owners.liveValues": {
    default: true,
    description: "Show the live value at the end of each line that conflicts with another manager's value.",
  },
  "fetch.allowedHosts": {
    default: [],
    restricted: true,
    scope: "application",
    description:
      'Hosts from which trusted workspaces may download charts and kustomize bases, such as `ghcr.io`. "Allow or revoke downloads…" in the status menu edits this list.',
  },
  "fetch.mirrors": {
    default: {},
    restricted: true,
    scope: "application",
    description: 'Mirrors for downloads, by address prefix: `{"oci://ghcr.io": "oci://registry.example.com/ghcr"}`.',
  },
  "tools.kubectl": {
    default: "",
    restricted: true,
    scope: "machine",
    description: "Path of the `kubectl` that builds kustomizations. Empty: the one on `PATH`.",
  },
  "tools.kustomize": {
    default: "",
    restricted: true,
    scope: "machine",
    description:
      "Path of a `kustomize` to use instead of `kubectl kustomize`. Empty: only used if there is no `kubectl`.",
  },
  "tools.helm": {
    default: "",
    restricted: true,
    scope: "machine",
    description: "Path of the `helm` that renders and pulls charts. Empty: the one on `PATH`.",
  },
};

/** The settings that people change, in the order in which they are shown. The others are listed under Advanced. */
export const commonSettingNames: readonly (keyof Settings)[] = [
  "cluster.context",
  "cluster.kubeconfig",
  "changes.base",
  "apply.manager",
  "rules.severities",
  "owners.inline",
  "owners.liveValues",
];

export const defaultSettings = Object.fromEntries(
  Object.entries(settings).map(([name, setting]) => [name, setting.default]),
) as unknown as Settings;
