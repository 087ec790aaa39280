/**
 * `check -f` of a folder with kustomizations: what several overlays use is checked as part of each.
 *
 * @module-tag kubectl
 */
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { repositoryWith } from "../../support/repository.ts";

const settings = (word: string): string => `apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  word: ${word}
`;
const live = (namespace: string, word: string): string => `apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  namespace: ${namespace}
  managedFields:
    - { manager: ops, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: { "f:data": { "f:word": {} } } }
data:
  word: ${word}
`;
const tree = {
  "repository/base/kustomization.yaml": "resources: [settings.yaml]\n",
  "repository/base/settings.yaml": settings("a"),
  "repository/dev/kustomization.yaml": "resources: [../base]\nnamespace: dev\n",
  "repository/test/kustomization.yaml": "resources: [../base]\nnamespace: test\n",
  "repository/prod/kustomization.yaml": "resources: [../base]\nnamespace: prod\n",
  "live/dev.yaml": live("dev", "b"),
  "live/test.yaml": live("test", "a"),
  "live/prod.yaml": live("prod", "c"),
};
const check = "check -R -f repository --live live --field-manager ci";

test("a finding is reported once for each overlay that has it", async () => {
  const { root } = folderWith(tree);
  const { stdout, stderr, code } = await cli(check, { cwd: root });
  expect(stdout.match(/✗ .*/g)).toEqual(
    ["b", "c"].map((value) =>
      expect.stringMatching(`✗ word +${value} → a +conflicts with "ops" +repository.base.settings.yaml:6`),
    ),
  );
  expect(stdout).toContain("will fail: 2 conflicts.");
  expect(stderr).toBe("");
  expect(code).toBe(1);
});

test("a base is checked as part of the chosen overlay only, and a named overlay in any case", async () => {
  const { root } = folderWith({
    ...tree,
    "repository/.field-ownership.yaml": 'paths: [{ path: "base/**", overlay: test }]\n',
  });
  const { stdout } = await cli(check.replace("repository", "repository/base"), { cwd: root });
  expect(stdout).toMatch(/^Nothing changes: 1 object in test/);
  expect((await cli(check.replace("repository", "repository/prod"), { cwd: root })).code).toBe(1);
});

/** The names of the units that a check of these paths plans. */
async function listUnits(files: Readonly<Record<string, string>>, flags: string): Promise<readonly string[]> {
  const { root } = folderWith({ ".git/config": "", "live/other.yaml": live("other", "a"), ...files });
  const { stdout } = await cli(`check ${flags} --live live --field-manager ci -o json`, { cwd: root });
  return (JSON.parse(stdout) as { units: { name: string }[] }).units.map(({ name }) => name).sort();
}

const layers = {
  "apps/base/kustomization.yaml": "resources: [settings.yaml]\n",
  "apps/base/settings.yaml": settings("a"),
  "apps/prod/kustomization.yaml": "resources: [../base]\nnamespace: prod\n",
};
const staging = { "apps/staging/kustomization.yaml": "resources: [../prod]\nnamespace: staging\n" };
const liveProd = { "live/prod.yaml": live("prod", "c") };

test.each(["-f apps -R", "-f apps/prod", "-f apps/prod/kustomization.yaml", "-f apps/base/settings.yaml"])(
  "%s checks a live overlay that another one copies into its own namespace",
  async (flags) => {
    const { root } = folderWith({ ".git/config": "", ...layers, ...staging, ...liveProd });
    const { stdout, code } = await cli(`check ${flags} --live live --field-manager ci`, { cwd: root });
    expect(stdout).toMatch(/✗ word +c → \w +conflicts with "ops"/);
    expect(code).toBe(1);
  },
);

test.each<[string, Readonly<Record<string, string>>, readonly string[]]>([
  ["its objects do not exist", staging, ["apps/staging"]],
  [
    "an includer patches it in place",
    { ...staging, ...liveProd, "apps/eu/kustomization.yaml": "resources: [../prod]\nlabels: [{pairs: {a: b}}]\n" },
    ["apps/eu", "apps/staging"],
  ],
  [
    "an includer passes it on",
    { ...staging, ...liveProd, "apps/all/kustomization.yaml": "resources: [../prod]\n" },
    ["apps/all", "apps/staging"],
  ],
  [
    "it is a base that a broken overlay would patch",
    {
      ...liveProd,
      "apps/base/kustomization.yaml": "resources: [settings.yaml]\nnamespace: prod\n",
      "apps/prod/kustomization.yaml": "resources: [../base]\npatches: [{path: missing.yaml}]\n",
    },
    ["apps/prod"],
  ],
])("an included kustomization is not checked alone if %s", async (_, files, units) => {
  expect(await listUnits({ ...layers, ...files }, "-f apps -R")).toEqual(units);
});

test.each(["resources: [../prod, missing.yaml]\n", "resources: [../prod]\npatches: [{path: missing.yaml}]\n"])(
  "a broken includer does not hide an overlay: %j",
  async (text) => {
    expect(await listUnits({ ...layers, "apps/broken/kustomization.yaml": text }, "-f apps -R")).toEqual([
      "apps/broken",
      "apps/prod",
    ]);
  },
);

test.each([
  { "apps/a/kustomization.yaml": "resources: [settings.yaml, .]\n", "apps/a/settings.yaml": settings("a") },
  { "apps/a/kustomization.yaml": "resources: [../b]\n", "apps/b/kustomization.yaml": "resources: [../a]\n" },
])("a cycle of kustomizations is not checked: %j", async (files) => {
  const { root } = folderWith({ ...layers, ...files, "live/prod.yaml": live("prod", "a") });
  const { stdout, code } = await cli("check -f apps -R --strict --live live --field-manager ci", { cwd: root });
  expect(stdout).toContain("ot checked: kustomize refuses a kustomization that uses itself");
  expect(code).toBe(1);
});

test("a change to a base affects a live overlay that another one includes", async () => {
  const { root, write, commit } = repositoryWith();
  const account = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: web}\n";
  const files = {
    ...layers,
    ...staging,
    ...liveProd,
    "apps/base/kustomization.yaml": "resources: [settings.yaml, account.yaml]\n",
  };
  for (const [name, text] of Object.entries({ ...files, "apps/base/account.yaml": account })) write(name, text);
  commit();
  write("apps/base/account.yaml", account.replace("web", "api"));
  const { stdout } = await cli("check -f apps -R --changed-since main --live live --field-manager ci", { cwd: root });
  expect(stdout).toMatch(/✗ word +c → \w +conflicts with "ops"/);
});
