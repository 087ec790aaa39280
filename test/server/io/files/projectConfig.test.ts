import { rmSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createWorkspaceFiles } from "../../../../server/io/files/files.ts";
import { folderWith } from "../../../support/folder.ts";

function filesOf(tree: Readonly<Record<string, string>>, repositoryRoots: readonly string[] = ["."]) {
  const folder = folderWith(tree);
  const files = createWorkspaceFiles({
    roots: [folder.root],
    liveGlobs: [],
    repositoryRoots: repositoryRoots.map((top) => path.join(folder.root, top)),
  });
  const lookFor = (name: string) => files.refresh([path.join(folder.root, name)]);
  const said = async (name: string) => {
    await lookFor(name);
    const { file, warnings: _, ...rest } = files.getRules(path.join(folder.root, name)) ?? {};
    return file === undefined ? undefined : { in: path.relative(folder.root, file), ...rest };
  };
  const role = async (name: string) => {
    await lookFor(name);
    return files.getRole(path.join(folder.root, name));
  };
  return { ...folder, files, said, role };
}

const rules = (...items: readonly string[]): string => `paths:\n${items.map((item) => `- {${item}}\n`).join("")}`;

test.each([
  ["clusters/prod/**", "clusters/prod/web.yaml", true],
  ["clusters/prod/**", "clusters/prod/deep/web.yaml", true],
  ["clusters/prod/**", "clusters/production/web.yaml", false],
  ["clusters/prod/", "clusters/prod/deep/web.yaml", true],
  ["/clusters/*/web.yaml", "clusters/prod/web.yaml", true],
  ["./clusters/{prod,staging}/*.yaml", "clusters/staging/web.yaml", true],
  ["clusters/prod", "clusters/prod/web.yaml", false],
  ["*.yaml", "web.yaml", true],
  ["*.yaml", "clusters/web.yaml", false],
  ["'**/*.yaml'", "clusters/web.yaml", true],
  ["'**'", "web.yaml", true],
])("%s matches %s: %s", async (pattern, name, expected) => {
  const { said } = filesOf({
    ".field-ownership.yaml": rules(`path: ${pattern.startsWith("'") ? pattern : `'${pattern}'`}, context: x`),
  });
  expect((await said(name))?.context).toBe(expected ? "x" : undefined);
});

test("only the nearest config applies, with patterns relative to its folder", async () => {
  const { said } = filesOf({
    ".field-ownership.yaml": rules("path: '**', context: top, manager: flux"),
    "clusters/.field-ownership.yaml": rules("path: prod/**, context: prod"),
  });
  expect(await said("web.yaml")).toEqual({
    in: ".field-ownership.yaml",
    context: "top",
    manager: "flux",
    managerPath: "**",
  });
  expect(await said("clusters/prod/web.yaml")).toEqual({
    in: path.join("clusters", ".field-ownership.yaml"),
    context: "prod",
  });
  expect(await said("clusters/staging/web.yaml")).toEqual({ in: path.join("clusters", ".field-ownership.yaml") });
});

test("matching rules merge and later ones win; a new manager resets the apply options", async () => {
  const { said } = filesOf({
    ".field-ownership.yaml": rules(
      "path: '**', namespace: shop, manager: helm, applyWith: helm3, force: false, partial: true",
      "path: prod/**, context: prod",
      "path: prod/cd/**, manager: team-cd",
      "path: prod/cd/forced/**, force: true",
    ),
  });
  const common = { in: ".field-ownership.yaml", namespace: "shop", partial: true };
  expect(await said("a.yaml")).toEqual({
    ...common,
    manager: "helm",
    managerPath: "**",
    applyWith: "helm3",
    force: false,
  });
  expect(await said("prod/a.yaml")).toEqual({
    ...common,
    context: "prod",
    manager: "helm",
    managerPath: "**",
    applyWith: "helm3",
    force: false,
  });
  expect(await said("prod/cd/a.yaml")).toEqual({
    ...common,
    context: "prod",
    manager: "team-cd",
    managerPath: "prod/cd/**",
  });
  expect(await said("prod/cd/forced/a.yaml")).toMatchObject({ manager: "team-cd", force: true });
});

test("no config is read above or outside the repository roots", async () => {
  const { said } = filesOf(
    {
      ".field-ownership.yaml": rules("path: '**', context: top"),
      "in/.field-ownership.yaml": rules("path: '**', context: in"),
    },
    ["in", "other"],
  );
  expect((await said("in/web.yaml"))?.context).toBe("in");
  expect(await said("other/web.yaml")).toBeUndefined();
  expect(await said("web.yaml")).toBeUndefined();
});

test("changes on disk are noticed", async () => {
  const { root, write, said } = filesOf({ "web.yaml": "" });
  expect(await said("web.yaml")).toBeUndefined();
  write(".field-ownership.yaml", rules("path: '**', context: one"));
  expect((await said("web.yaml"))?.context).toBe("one");
  write(".field-ownership.yaml", rules("path: '**', context: another"));
  expect((await said("web.yaml"))?.context).toBe("another");
  rmSync(path.join(root, ".field-ownership.yaml"));
  expect(await said("web.yaml")).toBeUndefined();
});

test("a broken config is reported with its line for every manifest it covers", async () => {
  const { role, said, files, root } = filesOf({
    "a/.field-ownership.yaml": "paths:\n- path: '**'\n  context: [prod]\n",
    "b/.field-ownership.yaml": "paths:\n- path: '**'\n  contxt: prod\n",
  });
  const problem = `${path.join("a", ".field-ownership.yaml")}, line 3: context must be a text`;
  expect(await role("a/deep/web.yaml")).toEqual({ kind: "misconfigured", problem });
  expect(await role("a/.field-ownership.yaml")).toEqual({ kind: "rules" });
  expect(await role("b/web.yaml")).toEqual({ kind: "manifest" });
  expect(await said("b/web.yaml")).toEqual({ in: path.join("b", ".field-ownership.yaml") });
  expect(files.getRules(path.join(root, "b/web.yaml"))?.warnings).toEqual([
    `${path.join("b", ".field-ownership.yaml")}, line 3: unknown key "contxt": it is left out`,
  ]);
});

test("a folder with the config's name is ignored", async () => {
  const { said } = filesOf({ ".field-ownership.yaml/x": "" });
  expect(await said("web.yaml")).toBeUndefined();
});

test("a release covers its chart's files and its values files", async () => {
  const release = (folder: string, name: string): string =>
    `path: ${folder}/**, release: ${name}, values: environments/${name}.yaml`;
  const { files, root } = filesOf({
    ".field-ownership.yaml": rules(
      release("charts/shop", "shop"),
      release("charts/blog", "blog"),
      "path: '**', context: x",
    ),
  });
  const releaseOf = async (name: string) => {
    await files.refresh([path.join(root, name)]);
    return files.listConfiguredReleases(path.join(root, name)).at(-1);
  };
  const shop = {
    chart: path.join(root, "charts/shop"),
    name: "shop",
    values: [path.join(root, "environments/shop.yaml")],
  };
  expect(await releaseOf("charts/shop/templates/web.yaml")).toMatchObject(shop);
  expect(await releaseOf("environments/shop.yaml")).toMatchObject(shop);
  expect((await releaseOf("charts/blog/values.yaml"))?.name).toBe("blog");
  expect(await releaseOf("environments/other.yaml")).toBeUndefined();
});
