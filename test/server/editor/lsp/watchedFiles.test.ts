import { expect, test } from "vitest";
import { watchedGlobs } from "../../../../server/editor/lsp/fileEvents.ts";
import { parseGlob } from "../../../../shared/manifest/glob.ts";

const isWatched = (name: string): boolean => watchedGlobs.some((glob) => parseGlob(glob).test(`/work/${name}`));

test.each([
  "web.yaml",
  "prod/Kustomization",
  "helmfile.yaml.gotmpl",
  "helmfile.lock",
  "chart/templates/_helpers.tpl",
  "chart/charts/redis-1.0.0.tgz",
  "chart/.helmignore",
  "prod/settings.env",
  "prod/.env",
])("%s is watched", (name) => expect(isWatched(name)).toBe(true));

test.each(["build/app.js", "debug.log", ".git/index.lock"])("%s is not watched", (name) =>
  expect(isWatched(name)).toBe(false),
);
