/** Whether a Git address means the working tree or has to be fetched. */

import { expect, test } from "vitest";
import { formatNextStep } from "../../../../shared/ownership/model/nextStep.ts";
import { configMap, deployerObject, namesOf, openCatalog } from "../../../support/catalog.ts";

const application = (repository: string, path: string, revision = "main"): string =>
  deployerObject(
    "Application",
    "shop",
    `source: {repoURL: "${repository}", path: ${path}, targetRevision: ${revision}}`,
  );
const remote = '[remote "origin"]\n\turl = git@git.example.org:ops/platform.git\n';

test.each([
  ["https://git.example.org/ops/platform", "main", "broken", "Correct the path"],
  ["https://mirror.example.org/copies/platform", "main", "broken", "Correct the path"],
  ["https://git.example.org/ops/platform", "tenant", "broken", "on the branch tenant"],
  ["https://git.example.org/ops/platform", "v1.2.3", "remote", "--fetch"],
  ["https://git.example.org/vendor/platform", "main", "remote", "--fetch"],
])(
  "a folder that the working tree lacks is refused with a next step: %s at %s",
  async (repository, revision, code, nextStep) => {
    const it = await openCatalog({ ".git/config": remote, "shop.yaml": application(repository, "gone", revision) });
    const { refusal } = (await it.render("shop.yaml")).rendering;
    expect(refusal?.code).toBe(code);
    expect(formatNextStep(refusal?.nextStep ?? "")).toContain(nextStep);
  },
);

test("a submodule's URL counts as another repository", async () => {
  const config = `${remote}[submodule "vendor"]\n\turl = https://git.example.org/vendor/apps\n`;
  const shop = application("https://git.example.org/vendor/apps", "app");
  const it = await openCatalog({ ".git/config": config, "app/a.yaml": configMap("a"), "shop.yaml": shop });
  expect(namesOf(await it.render("shop.yaml"))).toEqual([]);
});

test.each([
  ["https://git.example.org/ops/platform", ["a"]],
  ["https://git.example.org/vendor/apps", []],
])("a worktree has the remotes of its clone: %s", async (repository, names) => {
  const it = await openCatalog({
    ".git/config": remote,
    ".git/worktrees/fix/commondir": "../..\n",
    "fix/.git": "gitdir: ../.git/worktrees/fix\n",
    "fix/app/a.yaml": configMap("a"),
    "fix/shop.yaml": application(repository, "app"),
  });
  expect(namesOf(await it.render("fix/shop.yaml"))).toEqual(names);
});
