/**
 * The schema that ships with the manual describes real reports, and every key that they have.
 *
 * @module-tag slow
 */
import { existsSync, globSync, readFileSync } from "node:fs";
import path from "node:path";
import { Ajv } from "ajv";
import { expect, test } from "vitest";
import { isScopeName } from "../../shared/manifest/gapCause.ts";
import { claim, config, run } from "../support/argoCommit.ts";
import { type Answer, cli } from "../support/cli.ts";
import { fluxKustomization, toYaml } from "../support/environments.ts";
import { createHistory } from "../support/reviewedHistory.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { docsFolder } from "./guide.ts";

/** The schema allows the keys of later releases. Here a key that it lacks is an error. */
const schema = JSON.parse(readFileSync(path.join(docsFolder, "report.schema.json"), "utf8"), (_, value) =>
  value?.type === "object" ? { ...value, additionalProperties: false } : value,
);
const ajv = new Ajv({ allErrors: true }).addSchema(schema, "report");

function expectDescribed(command: "check" | "resolve", { stdout }: Answer): void {
  ajv.validate(`report#/definitions/${command}`, JSON.parse(stdout));
  expect(ajv.errors).toBeNull();
}

const casesFolder = path.join(import.meta.dirname, "../data/cases");
const cases = globSync("*/live.yaml", { cwd: casesFolder })
  .map(path.dirname)
  .filter((name) => existsSync(path.join(casesFolder, name, "manifest.yaml")))
  .sort();

test.each(sampleInShortRun("reported cases", cases, 6))("the reports of %s", async (name) => {
  const inputs = "-f manifest.yaml --live live.yaml -o json";
  const cwd = path.join(casesFolder, name);
  expectDescribed("check", await cli(`check ${inputs}`, { cwd }));
  expectDescribed("resolve", await cli(`resolve --yes ${inputs}`, { cwd }));
});

test("the report of an Application that prunes", async () => {
  expectDescribed(
    "check",
    await run({ before: [config("a"), claim()], after: [config("a", "debug")] }, "check -R -f . -o json"),
  );
});

test("the report of a pull request with gaps", async () => {
  const remoteBase = "resources: [https://git.example.com/other/base?ref=main]\n";
  const tree = {
    "flux.yaml": toYaml(fluxKustomization("shop", "shop")),
    "shop/claim.yaml": toYaml(claim()),
    "shop/a.yaml": toYaml(config("a")),
    "remote/kustomization.yaml": remoteBase,
  };
  const change = { "shop/claim.yaml": undefined, "remote/kustomization.yaml": `${remoteBase}namespace: shop\n` };
  const { root: cwd } = createHistory(tree, change);
  expectDescribed("check", await cli("check -R -f . --base HEAD --changed-since HEAD -o json", { cwd }));
});

test("every cause in the schema can be put out of scope, and every key is described", () => {
  expect(schema.definitions.cause.enum.filter((cause: string) => !isScopeName(cause))).toEqual([]);
  const undescribed: string[] = [];
  JSON.stringify(schema, (key, value) => {
    if (key === "properties")
      undescribed.push(...Object.keys(value).filter((name) => !value[name].description && !value[name].$ref));
    return value;
  });
  expect(undescribed).toEqual([]);
});
