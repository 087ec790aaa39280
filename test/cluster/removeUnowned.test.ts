/**
 * "Remove Fields I Don't Own" ends in an apply that works with the real kubectl and Helm, on this cluster and on an
 * empty one.
 *
 * @module-tag nightly
 */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, onTestFinished, test } from "vitest";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import { openSession } from "../../server/editor/session/openSession.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { otherManagersPatches, readFilesBelow, sharedFieldFiles } from "../support/sharedFields.ts";
import { checkingAddedEntries } from "./addedEntries.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const createEnvironment = (): Record<string, string> =>
  ({
    ...createSourceEnvironment(path.join(inject("deployers"), "helm4")),
    KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath,
  }) as Record<string, string>;

function moveFiles(files: Readonly<Record<string, string>>, from: string, to: string): Record<string, string> {
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, text.replaceAll(`namespace: ${from}`, `namespace: ${to}`)]),
  );
}

/** Runs the command in an open file and writes what starts ticked. Returns the heading of the preview. */
async function fixInEditor(root: string, name: string): Promise<string | undefined> {
  const session = openSession({
    settings: readSettings({ cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } }),
    disk: { roots: [root], liveGlobs: [] },
    catalog: { env: createEnvironment() },
    cluster: async () => createCluster(),
    readsReleases: true,
    ...{ trusted: true, now: Date.now, debounceMs: 0, diskTimeoutMs: 60_000 },
  });
  onTestFinished(() => session.dispose());
  const file = path.join(root, name);
  const text = readFilesBelow(root)[name] ?? "";
  session.open({ uri: file, path: file, text, version: 1 });
  await session.getDiagnostics(file);
  await session.waitForLiveReads(file);
  const { files = [], verdict } = (await session.getUnownedFields(file, {})) ?? {};
  for (const edited of files) writeFileSync(edited.path, applyEdits(edited.text, edited.edits));
  return verdict?.text;
}

type Files = Readonly<Record<string, string>>;

interface Setup {
  readonly title: string;
  /** The Deployment's name. */
  readonly name: string;
  readonly moreFiles?: Files;
  readonly opened: string;
  /** The inputs of the command line. */
  readonly inputs: string;
  readonly deploy: readonly ["kubectl" | "helm4", string];
  /** The whole text of some files after the fix. */
  readonly expected?: Files;
}

const read = (name: string): string => sharedFieldFiles[name] ?? expect.unreachable();
const declareRelease = (values: string): Files => ({
  ".field-ownership.yaml": `paths:\n- {path: web/**, release: web, namespace: shop${values}}\n`,
});
const tolerations = "tolerations:\n- {key: dedicated, operator: Equal, value: shop, effect: NoSchedule}\n";
const withOwnValues = {
  name: "web",
  opened: "prod.yaml",
  inputs: "--helm web --release web --values prod.yaml",
  deploy: ["helm4", "upgrade -i web web -f prod.yaml"],
} as const;
const ownValues = { ...declareRelease(", values: prod.yaml"), "prod.yaml": `replicaCount: 2\n${tolerations}` };
const fixedOwnValues = `${tolerations}- {key: spot, operator: Exists, effect: NoSchedule}\nomitReplicas: true\nresources:\n  requests:\n    cpu: null\n`;
const sizeConfigMap =
  "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: size}\ndata: {size: '{{ .Values.replicaCount }}'}\n";

const setups: readonly Setup[] = [
  {
    title: "plain",
    name: "cart",
    opened: "plain/cart.yaml",
    inputs: "-f plain/cart.yaml",
    deploy: ["kubectl", "apply --server-side -f plain/cart.yaml"],
  },
  {
    title: "overlay",
    name: "pay",
    opened: "pay/base/deployment.yaml",
    inputs: "-k pay/prod",
    deploy: ["kubectl", "apply --server-side -k pay/prod"],
  },
  {
    title: "chart",
    name: "web",
    moreFiles: declareRelease(""),
    opened: "web/templates/web.yaml",
    inputs: "--helm web --release web",
    deploy: ["helm4", "upgrade -i web web"],
    expected: {
      "web/values.yaml": `${read("web/values.yaml").replace(/ *(replicaCount|cpu):.*\n/g, "")}  - key: spot\n    operator: Exists\n    effect: NoSchedule\n`,
    },
  },
  {
    title: "dead-value",
    ...withOwnValues,
    moreFiles: ownValues,
    expected: { "prod.yaml": fixedOwnValues, "web/values.yaml": read("web/values.yaml") },
  },
  {
    title: "value-in-use",
    ...withOwnValues,
    moreFiles: { ...ownValues, "web/templates/size.yaml": sizeConfigMap },
    expected: { "prod.yaml": `replicaCount: 2\n${fixedOwnValues}` },
  },
];

test.each(setups)(
  "$title",
  { timeout: 180_000 },
  async ({ title, name, moreFiles, opened, inputs, expected = {}, ...setup }) => {
    const namespace = `unowned-${title}`;
    const emptyNamespace = `unowned-${title}-new`;
    const heading = /After these edits, the apply.* will succeed/;
    const [program, deployLine] = setup.deploy;
    const files = moveFiles({ ...sharedFieldFiles, ...moreFiles }, "shop", namespace);
    const { root } = folderWith(files);
    const getPrograms = (folder: string) => programsIn(folder, cluster, inject("deployers"));
    const deploy = (folder: string, target: string) =>
      getPrograms(folder).must(program, [...deployLine.split(" "), "-n", target]);
    const kubectl = (...args: readonly string[]) => getPrograms(root).must("kubectl", args);
    const jsonPath = "{.spec.replicas} {..requests.cpu} {..requests.memory} {.spec.template.spec.tolerations[*].key}";
    const readFields = (target: string) => kubectl("get", "deployment", name, "-n", target, `-o=jsonpath=${jsonPath}`);
    for (const created of [namespace, emptyNamespace]) await kubectl("create", "namespace", created);
    await deploy(root, namespace);
    for (const patch of otherManagersPatches) await kubectl("patch", "deployment", name, "-n", namespace, ...patch);
    await expect(deploy(root, namespace)).rejects.toThrow("3 conflicts");

    const copy = folderWith(files);
    const options = { cwd: copy.root, client: createCluster(), variables: createEnvironment() };
    const { stderr } = await cli(
      `fix --unowned --write ${inputs} -n ${namespace} --kubeconfig ${cluster.kubeconfig}`,
      options,
    );
    expect(stderr).toMatch(
      /^(?:The (?:apply|upgrade) .* will succeed|Nothing changes)|After these edits, .* will succeed/m,
    );
    expect(await checkingAddedEntries(root, "web", () => fixInEditor(root, opened))).toMatch(heading);
    const fixedFiles = readFilesBelow(root);
    expect(fixedFiles).toEqual(readFilesBelow(copy.root));
    expect(fixedFiles).toMatchObject(expected);

    await deploy(root, namespace);
    await deploy(root, namespace);
    expect(await readFields(namespace)).toBe("5 250m 128Mi dedicated spot");
    await deploy(folderWith(moveFiles(fixedFiles, namespace, emptyNamespace)).root, emptyNamespace);
    expect(await readFields(emptyNamespace)).toBe("1  128Mi dedicated spot");
  },
);
