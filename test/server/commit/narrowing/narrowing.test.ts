/** Leaving out the applications that are separate from a change never changes the report. */
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import * as separateGroups from "../../../../server/commit/narrowing/separateGroups.ts";
import * as factory from "../../../../server/commit/planner/factory.ts";
import { cli } from "../../../support/cli.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { isShortRun } from "../../../support/shortRun.ts";

/** A text, `-> target` for a link, or undefined for a deleted file. */
type Tree = Readonly<Record<string, string | undefined>>;

afterEach(() => vi.restoreAllMocks());

const { findSeparateGroups } = separateGroups;

const configMap = (name: string, value = "old"): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  MODE: ${value}\n`;

const deployment = (name: string, settings = `${name}-settings`): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers:
        - name: main
          image: main:1
          envFrom: [{configMapRef: {name: ${settings}}}]
`;

const flux = (name: string, folder: string, rest = ""): string => `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: ${name}-sync, namespace: flux-system}
spec: {interval: 1h, prune: true, path: ./${folder}, sourceRef: {kind: GitRepository, name: flux-system}${rest}}
`;

const application = (name: string): Tree => ({
  [`apps/${name}/base/kustomization.yaml`]: "resources: [workload.yaml, settings.yaml]\n",
  [`apps/${name}/base/workload.yaml`]: deployment(name),
  [`apps/${name}/base/settings.yaml`]: configMap(`${name}-settings`),
  [`apps/${name}/prod/kustomization.yaml`]: "namespace: shop\nresources: [../base]\n",
  [`clusters/prod/${name}.yaml`]: flux(name, `apps/${name}/prod`),
});

const createFleet = (names: readonly string[]): Tree => Object.assign({}, ...names.map(application));
const fleet = createFleet(["web", "cart", "mail"]);
const edit = { "apps/web/base/settings.yaml": configMap("web-settings", "new") };
const removal = { "apps/web/base/kustomization.yaml": "resources: [workload.yaml]\n", "apps/web/base/settings.yaml": undefined };

function createChange(tree: Tree, change: Tree): string {
  const { root, write, commit } = repositoryWith();
  for (const files of [tree, change]) {
    if (files === change) commit();
    for (const [name, text] of Object.entries(files)) {
      const file = path.join(root, name);
      rmSync(file, { force: true });
      if (text?.startsWith("-> ")) {
        mkdirSync(path.dirname(file), { recursive: true });
        symlinkSync(text.slice(3), file);
      } else if (text !== undefined) write(name, text);
    }
  }
  return root;
}

/** `rounds` has the applications that each comparison has left out. Without `minFolders`, the product's threshold holds. */
async function review(root: string, flags: string, minFolders?: number) {
  vi.restoreAllMocks();
  if (minFolders !== undefined)
    vi.spyOn(separateGroups, "findSeparateGroups").mockImplementation((revision, named) => findSeparateGroups(revision, named, minFolders));
  const openService = vi.spyOn(factory, "openOwnershipService");
  const answer = await cli(`check -R -o json ${flags} --changed-since HEAD`, { cwd: root, cluster: {} });
  const rounds = openService.mock.calls.map(([{ disk }]) =>
    [...new Set([...(disk.unindexedFolders ?? [])].map((folder) => path.relative(root, folder).split(path.sep)[1]))].sort().join(" "),
  );
  return { answer, rounds };
}

async function expectSameReport(root: string, flags: string): ReturnType<typeof review> {
  const [narrowed, whole] = [await review(root, flags, 1), await review(root, flags, Number.POSITIVE_INFINITY)];
  expect(whole.rounds).toEqual([""]);
  expect(narrowed.answer).toEqual(whole.answer);
  return narrowed;
}

const readsVariables = ", postBuild: {substituteFrom: [{kind: ConfigMap, name: web-settings}]}";

/** Each has what the repository has besides, the change, and the applications that the comparisons leave out. */
const cases: Record<string, readonly [Tree, Tree, readonly string[]]> = {
  "an edit of one application": [{}, edit, ["cart mail"]],
  "a deleted manifest": [{}, removal, ["cart mail"]],
  "an edit beside one of a README": [{}, { ...edit, "README.md": "# Fleet\n" }, ["cart mail"]],
  "an overlay that includes the edited base": [
    { "apps/cart/prod/kustomization.yaml": "resources: [../base, ../../web/base]\n" },
    edit,
    ["mail"],
  ],
  "a base that the edit stops including": [
    { "apps/web/prod/kustomization.yaml": "resources: [../base, ../../cart/base]\n" },
    { "apps/web/prod/kustomization.yaml": "resources: [../base]\n" },
    ["mail"],
  ],
  "a file outside of all kustomize folders": [
    { "apps/cart/prod/kustomization.yaml": "resources: [../base, ../../../shared.yaml]\n", "shared.yaml": configMap("shared") },
    edit,
    ["mail"],
  ],
  "a Namespace of another application": [
    { "apps/cart/base/settings.yaml": "apiVersion: v1\nkind: Namespace\nmetadata: {name: renamed}\n" },
    edit,
    ["mail"],
  ],
  "a user of the deleted object": [{ "apps/cart/base/workload.yaml": deployment("cart", "web-settings") }, removal, ["cart mail", "mail"]],
  "a new reference to another application": [
    {},
    { "apps/web/base/workload.yaml": deployment("web", "mail-settings") },
    ["cart mail", "cart"],
  ],
  "an object of the same name": [{ "apps/cart/base/workload.yaml": deployment("web", "cart-settings") }, edit, ["cart mail", "mail"]],
  "a deployer that takes variables from the edited object": [
    {
      "apps/web/prod/kustomization.yaml": "namespace: flux-system\nresources: [../base]\n",
      "clusters/prod/mail.yaml": flux("mail", "apps/mail/prod", readsVariables),
      "apps/mail/base/settings.yaml": configMap("mail-settings", `\${MODE}`),
    },
    edit,
    ["cart mail", "cart"],
  ],
  "a deployer of the folder around all": [{ "clusters/prod/all.yaml": flux("all", "apps") }, edit, ["cart mail", ""]],
  "an edited folder without a deployer": [{ "clusters/prod/web.yaml": undefined }, edit, ["cart mail", ""]],
  "an edit of a deployer object": [{}, { "clusters/prod/web.yaml": flux("web", "apps/cart/prod") }, [""]],
  "a deleted application": [{}, Object.fromEntries(Object.keys(application("web")).map((name) => [name, undefined])), [""]],
  "a deployer object that leaves an application": [{ "apps/web/base/settings.yaml": flux("inner", "apps/mail/base") }, edit, [""]],
};

test.for(Object.entries(cases))("%s", async ([, [tree, change, rounds]]) => {
  const root = createChange({ ...fleet, ...tree }, change);
  expect((await expectSameReport(root, "-f . --base HEAD")).rounds).toEqual(rounds);
  if (!isShortRun) await expectSameReport(root, "-f apps");
});

test.skipIf(process.platform === "win32")("an application with a link to the edited file is kept", async () => {
  const root = createChange({ ...fleet, "apps/cart/base/settings.yaml": "-> ../../web/base/settings.yaml" }, edit);
  const { rounds, answer } = await expectSameReport(root, "-f .");
  expect(rounds).toEqual(["mail"]);
  expect(answer.stderr).toContain("affect 2 apply units");
});

test("a named application is kept, and a search that does not meet the change leaves out nothing", async () => {
  const root = createChange(fleet, edit);
  expect((await expectSameReport(root, "-f apps/web -f apps/cart/prod")).rounds).toEqual(["mail"]);
  expect((await expectSameReport(root, "-f apps/cart")).rounds).toEqual([""]);
});

test("only a large repository is narrowed", async () => {
  const names = Array.from({ length: 100 }, (_, index) => `shop${index}`);
  expect((await review(createChange(fleet, edit), "-f apps")).rounds).toEqual([""]);
  const { rounds, answer } = await review(createChange(createFleet(["web", ...names]), edit), "-f apps");
  expect(rounds).toEqual([names.toSorted().join(" ")]);
  expect(answer.stderr).toContain("affect 1 apply unit\n");
});

test("any mix of the cases gives the same report", async () => {
  const someCases = fc.subarray(Object.values(cases), { minLength: 1, maxLength: 4 });
  const changes = fc.constantFrom(...Object.values(cases).flatMap(([, change, [firstRound]]) => (firstRound === "" ? [] : [change])));
  await fc.assert(
    fc.asyncProperty(someCases, changes, fc.constantFrom("-f .", "-f apps", "-f . --base HEAD"), async (mixed, change, flags) => {
      await expectSameReport(createChange(Object.assign({}, fleet, ...mixed.map(([tree]) => tree)), change), flags);
    }),
    { numRuns: Number(process.env.REVIEW_CASES ?? (isShortRun ? 2 : 12)) },
  );
});
