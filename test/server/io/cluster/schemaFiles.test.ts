import { readdirSync, readFileSync, statSync, truncateSync, utimesSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createSchemaDiskCache } from "../../../../server/io/cluster/schemas/schemaFiles.ts";
import { findCacheFolder } from "../../../../server/io/files/cacheFolder.ts";
import { folderWith } from "../../../support/folder.ts";

const printSchema = (name: string) => JSON.stringify({ components: { schemas: { [name]: { type: "object" } } } });
const folder = (): string => path.join(folderWith().root, "deep", "schemas");
const daysAgo = (days: number): Date => new Date(Date.now() - days * 86_400_000);

test("a cached schema is readable by another instance, and has mode 0600", async () => {
  const at = folder();
  await createSchemaDiskCache({ folder: at }).write("a", printSchema("Gadget"));
  const files = createSchemaDiskCache({ folder: at });
  expect(await files.read("a")).toEqual(printSchema("Gadget"));
  expect(await files.read("b")).toBeUndefined();
  const [file = ""] = readdirSync(at);
  if (process.platform !== "win32") expect(statSync(path.join(at, file)).mode & 0o777).toBe(0o600);
});

test.each<[string, (file: string) => void]>([
  ["empty", (file) => truncateSync(file, 0)],
  ["cut off", (file) => truncateSync(file, 80)],
  ["changed", (file) => writeFileSync(file, readFileSync(file, "utf8").replace("Gadget", "Widget"))],
  ["no JSON", (file) => writeFileSync(file, "{")],
])("a file that is %s is a cache miss, and is rewritten", async (_, damage) => {
  const at = folder();
  const files = createSchemaDiskCache({ folder: at });
  await files.write("a", printSchema("Gadget"));
  for (const file of readdirSync(at)) damage(path.join(at, file));
  expect(await files.read("a")).toBeUndefined();
  await files.write("a", printSchema("Gadget"));
  expect(await files.read("a")).toEqual(printSchema("Gadget"));
});

test("an unwritable cache is logged once and fails nothing", async () => {
  const at = path.join(folderWith().write("taken", ""), "schemas");
  const logged: string[] = [];
  const files = createSchemaDiskCache({ folder: at, log: (level, text) => logged.push(`${level} ${text}`) });
  for (const key of ["a", "b"]) await files.write(key, printSchema("Gadget"));
  expect(logged).toEqual([`warn Schemas cannot be kept in ${at} (ENOTDIR)`]);
  expect(await files.read("a")).toBeUndefined();
});

test("the least recently read file is evicted over the size limit", async () => {
  const at = folder();
  const all = ["first", "second", "third", "fourth"];
  const bytes = Buffer.byteLength(`${"0".repeat(64)}\n{"components":{"schemas":{"Gadget":{"type":"object"}}}}`);
  const files = createSchemaDiskCache({ folder: at, maxBytes: 3 * bytes });
  for (const key of all.slice(0, 3)) await files.write(key, printSchema("Gadget"));
  for (const file of readdirSync(at)) utimesSync(path.join(at, file), daysAgo(10), daysAgo(10));
  for (const key of ["first", "third"]) expect(await files.read(key)).toBeDefined();

  await files.write("fourth", printSchema("Gadget"));

  const kept = await Promise.all(all.map(async (key) => ((await files.read(key)) === undefined ? [] : [key])));
  expect(kept.flat()).toEqual(["first", "third", "fourth"]);
});

test("entries expire after a month unread, drafts after a day; unrelated files stay", async () => {
  const at = folder();
  const files = createSchemaDiskCache({ folder: at });
  await files.write("old", printSchema("Gadget"));
  for (const file of readdirSync(at)) utimesSync(path.join(at, file), daysAgo(31), daysAgo(31));
  for (const [name, age] of [
    ["x.schema1.json.draft", 2],
    ["y.schema1.json.draft", 0],
    ["notes.txt", 100],
  ] as const) {
    writeFileSync(path.join(at, name), "");
    utimesSync(path.join(at, name), daysAgo(age), daysAgo(age));
  }

  await files.write("new", printSchema("Gadget"));

  expect(await files.read("old")).toBeUndefined();
  expect(await files.read("new")).toBeDefined();
  expect(
    readdirSync(at)
      .filter((name) => !name.endsWith(".json"))
      .sort(),
  ).toEqual(["notes.txt", "y.schema1.json.draft"]);
});

test("uses the platform's cache folder", () => {
  const name = "kubernetes-field-ownership";
  expect(findCacheFolder({}, "linux", "/home/me")).toBe(path.join("/home/me", ".cache", name));
  expect(findCacheFolder({ XDG_CACHE_HOME: "/fast" }, "linux", "/home/me")).toBe(path.join("/fast", name));
  expect(findCacheFolder({ XDG_CACHE_HOME: "relative" }, "linux", "/home/me")).toBe(
    path.join("/home/me", ".cache", name),
  );
  expect(findCacheFolder({ XDG_CACHE_HOME: "/fast" }, "darwin", "/Users/me")).toBe(
    path.join("/Users/me", "Library", "Caches", name),
  );
  expect(findCacheFolder({}, "win32", "/me")).toBe(path.join("/me", "AppData", "Local", name));
  expect(findCacheFolder({ LOCALAPPDATA: path.resolve("/data") }, "win32", "/me")).toBe(
    path.join(path.resolve("/data"), name),
  );
});
