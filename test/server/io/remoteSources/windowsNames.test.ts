import { expect, test } from "vitest";
import { selectStorableNames } from "../../../../server/io/remoteSources/windowsNames.ts";

test("documents that Windows cannot store are left out", () => {
  const storable = ["base/kustomization.yaml", ".github/console.yaml", "README.md"];
  const names = [...storable, "docs/what-now?.md", "docs/aux.md", "readme.md", "at 12:00/a.png"];
  expect([...selectStorableNames(names, "win32")]).toEqual(storable);
  expect([...selectStorableNames(names, "linux")]).toEqual(names);
});

test.each(["rbac/system:viewer.yaml", "nul/a.yaml", "base./a.yaml", "a\\b.yaml", "files/what?"])(
  "%s, which a build may read, is named as the reason",
  (name) =>
    expect(() => selectStorableNames([name], "win32")).toThrow(
      `Windows does not allow the name of its file ${JSON.stringify(name)}`,
    ),
);

test("so are two manifests that differ only in letter case", () =>
  expect(() => selectStorableNames(["Role.yaml", "role.yaml"], "win32")).toThrow(
    'Windows cannot tell its files "Role.yaml" and "role.yaml" apart',
  ));
