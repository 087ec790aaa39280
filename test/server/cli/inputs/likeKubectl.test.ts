/** `check` accepts the files that kubectl accepts, and predicts the refusal of the others. */
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonUnit } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { setUp } from "../../../support/resolve.ts";

const mebibyte = 1024 * 1024;
const toObject = (name: string, fields: object, kind = "ConfigMap"): object => ({
  apiVersion: "v1",
  kind,
  metadata: { name },
  ...fields,
});
const small = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n";

async function check(root: string, inputs: string) {
  const { code, stdout, stderr } = await cli(`check -o json ${inputs}`, { cwd: root, cluster: {} });
  const units: JsonUnit[] = stdout === "" ? [] : JSON.parse(stdout).units;
  return { code, stdout, stderr, actions: units.flatMap(({ objects }) => objects.map(({ action }) => action)) };
}

describe("a comment in Windows-1252", () => {
  const encode = (text: string): Buffer => Buffer.from(`# Größe\n${text}`, "latin1");

  test("is accepted by kubectl apply, and refused by kustomize", async () => {
    const { root } = folderWith({ "kustomization.yaml": "resources: [web.yaml]\n" });
    writeFileSync(path.join(root, "web.yaml"), encode(small));
    expect(await check(root, "-- kubectl apply -f web.yaml")).toMatchObject({ code: 0, actions: ["create"] });
    expect(await check(root, "-k .")).toMatchObject({ code: 2, stdout: expect.stringContaining("not UTF-8 text") });
  });

  test("keeps the file from being edited", async () => {
    const { root, text, run } = setUp("kind: ConfigMap\ndata:\n  a: x\n", "data:\n  a: z # @kubectl-edit=Update\n");
    const file = path.join(root, "web.yaml");
    writeFileSync(file, encode(text));
    const { code, stderr } = await run("fix --keep-live data.a --write");
    expect([code, readFileSync(file)]).toEqual([1, encode(text)]);
    expect(stderr).toContain("bytes that are not UTF-8");
  });
});

test.skipIf(process.platform === "win32")("kubectl follows a link to a folder only with a slash", async () => {
  const { root } = folderWith({ "v2/web.yaml": small });
  symlinkSync("v2", path.join(root, "current"));
  for (const inputs of ["-- kubectl apply -f current", "-f current"]) {
    const { code, stdout, stderr } = await check(root, inputs);
    expect([code, stdout + stderr]).toEqual([2, expect.stringContaining("Add a slash: current/")]);
    expect(await check(root, `${inputs}/`)).toMatchObject({ code: 0, actions: ["create"] });
  }
});

test.each(["-f deploy", "-- kubectl apply -f deploy"])("the base revision's folder is read for %s", async (inputs) => {
  const { root, write } = repositoryWith({ "deploy/web.yaml": JSON.stringify(toObject("web", { data: { a: "1" } })) });
  write("deploy/web.yaml", JSON.stringify(toObject("web", { data: { a: "2" } })));
  const { stdout } = await cli(`check -o json --base HEAD ${inputs}`, { cwd: root });
  expect(JSON.parse(stdout).units).toMatchObject([{ objects: [{ action: "update" }] }]);
});

test.each<[string, (items: readonly object[]) => string]>([
  [
    "YAML",
    (items) => `apiVersion: v1\nitems:\n${items.map((item) => `- ${JSON.stringify(item)}\n`).join("")}kind: List\n`,
  ],
  ["JSON", (items) => JSON.stringify({ apiVersion: "v1", items, kind: "List" })],
])("the size limit holds for each item of a List in %s", async (_, printList) => {
  const createItem = (name: string, size: number): object => toObject(name, { data: { a: "x".repeat(size) } });
  const { root } = folderWith({
    "many.yaml": printList(["a", "b", "c", "d"].map((name) => createItem(name, 0.8 * mebibyte))),
    "one.yaml": printList([createItem("a", 3 * mebibyte)]),
  });
  expect((await check(root, "-- kubectl apply --server-side -f many.yaml")).actions).toEqual(Array(4).fill("create"));
  expect((await check(root, "-f one.yaml")).stdout).toContain("Split it into smaller documents");
});

test.each<[string, string, (size: number) => string]>([
  ["ConfigMap", "data", (size) => "é".repeat(size / 2) + "x".repeat(size % 2)],
  ["ConfigMap", "binaryData", (size) => Buffer.alloc(size).toString("base64")],
  ["Secret", "data", (size) => Buffer.alloc(size, "a").toString("base64")],
  ["Secret", "stringData", (size) => "x".repeat(size)],
])("a %s holds 1 MiB of %s", async (kind, key, createValue) => {
  const print = (size: number): string => JSON.stringify(toObject("big", { [key]: { a: createValue(size) } }, kind));
  const { root } = folderWith({ "full.json": print(mebibyte), "over.json": print(mebibyte + 1) });
  expect(await check(root, "-- kubectl apply --server-side -f full.json")).toMatchObject({
    code: 0,
    actions: ["create"],
  });
  for (const flags of ["--server-side -f", "-f"]) {
    const { code, stdout } = await check(root, `-- kubectl apply ${flags} over.json`);
    expect([code, stdout.includes(`Split it into several ${kind}s`)]).toEqual([1, true]);
  }
});
