/** The Applications that an ApplicationSet no longer generates. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import { repositoryWith } from "../../../support/repository.ts";

const repoURL = "https://example.org/fleet.git";
const managedFields = [
  { manager: "ci", operation: "Apply", apiVersion: "argoproj.io/v1alpha1", fieldsType: "FieldsV1", fieldsV1: {} },
];
const createSet = (name: string, spec: object, metadata: object = {}) => ({
  apiVersion: "argoproj.io/v1alpha1",
  kind: "ApplicationSet",
  metadata: { name: "set", namespace: "argocd", ...metadata },
  spec: {
    generators: [{ git: { repoURL, directories: [{ path: "apps/*" }] } }],
    template: {
      metadata: { name },
      spec: { source: { repoURL, path: "{{path}}" }, destination: { name: "in-cluster" } },
    },
    ...spec,
  },
});
const createApplication = (name: string, owner: string, finalizers: readonly string[], hook = false) => ({
  apiVersion: "argoproj.io/v1alpha1",
  kind: "Application",
  metadata: { name, namespace: "argocd", finalizers, ownerReferences: [{ kind: "ApplicationSet", name: owner }] },
  spec: { source: { repoURL, path: `apps/${name}` }, destination: { name: "in-cluster" } },
  status: {
    resources: [{ version: "v1", kind: "PersistentVolumeClaim", namespace: "shop", name: `${name}-data`, hook }],
  },
});
const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "two-data", namespace: "shop" } };
const account = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: one, namespace: shop}\n";

interface Case {
  readonly name?: string;
  /** The name in the live set's template, if it is another. */
  readonly liveName?: string;
  readonly spec?: object;
  readonly isClaimHook?: boolean;
  readonly finalizers?: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
}

async function check({
  name = "{{path.basename}}",
  liveName = name,
  isClaimHook,
  spec = {},
  finalizers = ["resources-finalizer.argocd.argoproj.io"],
  files,
}: Case) {
  const applications = [
    createApplication("one", "set", []),
    createApplication("two", "set", finalizers, isClaimHook),
    createApplication("x", "set2", []),
  ];
  const { root, git } = repositoryWith({
    "argo/set.yaml": JSON.stringify(createSet(name, spec)),
    "live.txt": [createSet(liveName, spec, { managedFields }), claim, ...applications]
      .map((one) => JSON.stringify(one))
      .reduce((all, one) => `${all}\n---\n${one}`, "# saved"),
    ...(files ?? { "apps/one/a.yaml": account }),
  });
  git("remote", "add", "origin", repoURL);
  const { stdout } = await cli("check -R -f argo --live live.txt --field-manager ci -o json", { cwd: root });
  const { units, findings }: JsonReport = JSON.parse(stdout);
  return {
    deleted: units.flatMap(({ objects }) =>
      objects.flatMap(({ action, object }) => (action === "delete" ? object.name : [])),
    ),
    gaps: units.flatMap(({ notChecked }) =>
      notChecked.map(({ reason }) => reason).filter((reason) => reason.includes("no longer generate")),
    ),
    messages: findings.filter(({ code }) => code === "removes-object").map(({ message }) => message),
  };
}

test("the Application of a deleted folder goes, with its resources", async () => {
  expect(await check({})).toEqual({
    deleted: ["two-data", "two"],
    gaps: [],
    messages: [
      expect.stringMatching(/^Data loss: .*it goes with Application argocd\/two/),
      expect.stringContaining(
        "Application argocd/two with what it deployed: ApplicationSet set no longer generates it",
      ),
    ],
  });
});

const renaming = { name: "staging-{{path.basename}}", liveName: "{{path.basename}}" };

test.each<[string, Case, string[]]>([
  ["all folders exist", { files: { "apps/one/a.yaml": account, "apps/two/a.yaml": account } }, []],
  ["the folder has no YAML", { files: { "apps/one/a.yaml": account, "apps/two/main.jsonnet": "{}" } }, []],
  ["the only folder left has a new name", { files: { "apps/three/a.yaml": account } }, ["two-data", "one", "two"]],
  ["the only definition of the set renames them all", renaming, ["two-data", "one", "two"]],
  ["its claim is a hook", { isClaimHook: true }, ["two-data", "two"]],
  ["the policy forbids it", { spec: { syncPolicy: { applicationsSync: "create-update" } } }, []],
  ["resources are preserved", { spec: { syncPolicy: { preserveResourcesOnDeletion: true } }, finalizers: [] }, ["two"]],
  ["a list is emptied", { spec: { generators: [{ list: { elements: [] } }] }, finalizers: [] }, ["one", "two"]],
  ["only the cluster knows the rows", { spec: { generators: [{ clusters: {} }] } }, []],
])("%s", async (_, given, deleted) => expect(await check(given)).toMatchObject({ deleted, gaps: [] }));

const perCluster = [
  { matrix: { generators: [{ clusters: {} }, { git: { repoURL, directories: [{ path: "apps/*" }] } }] } },
];

test.each<[string, Case]>([
  ["the names depend on the cluster", { name: "{{name}}-{{path.basename}}", spec: { generators: perCluster } }],
  [
    "no name is live, and another file has the set too",
    {
      ...renaming,
      files: { "apps/one/a.yaml": account, "prod/set.yaml": JSON.stringify(createSet("{{path.basename}}", {})) },
    },
  ],
])("is a gap where %s", async (_, given) => {
  expect(await check(given)).toMatchObject({ deleted: [], gaps: [expect.stringContaining("Application argocd/two")] });
});

test("a git generator that matches nothing may delete them all", async () => {
  expect(await check({ files: {} })).toEqual({
    deleted: ["two-data", "one", "two"],
    gaps: [expect.stringContaining("Application argocd/two")],
    messages: expect.arrayContaining([expect.stringMatching(/may delete PersistentVolumeClaim .*matches nothing/)]),
  });
});
