import { gunzipSync, gzipSync } from "node:zlib";
import { Header, type HeaderData, Pax } from "tar";
import { expect, test } from "vitest";
import { packTgzArchive, unpackChartArchive } from "../../../../server/io/remoteSources/archive.ts";

const limits = { maxBytes: 2 ** 20, maxFiles: 3 };
const pack = (files: Readonly<Record<string, string>>): Buffer => packTgzArchive(new Map(Object.entries(files)));

function packEmptyEntry(data: HeaderData, before: Uint8Array = Buffer.alloc(0)): Buffer {
  const block = Buffer.alloc(512);
  new Header({ size: 0, type: "File", ...data }).encode(block);
  return gzipSync(Buffer.concat([before, block, Buffer.alloc(1024)]));
}

test("files keep their names and contents, also with a long name or without content", async () => {
  const files = { "chart/empty": "", [`chart/${"é".repeat(120)}.yaml`]: "a: b\n", "chart/large": "x".repeat(70_000) };
  expect(await unpackChartArchive(pack(files), limits)).toEqual({
    files: new Map(Object.entries(files).map(([name, text]) => [name.slice("chart/".length), Buffer.from(text)])),
  });
});

const valid = gunzipSync(pack({ "chart/a": "x".repeat(2_000) }));

test.each([
  ["./templates/a.yaml", "templates/a.yaml"],
  ["/templates/a.yaml", "templates/a.yaml"],
  ["./chart/Chart.yaml", "chart/Chart.yaml"],
  ["chart/templates/../a", "a"],
  ["chart\\templates\\a.yaml", "templates/a.yaml"],
])("%s is %s in the chart", async (entry, name) => {
  expect(await unpackChartArchive(pack({ [entry]: "" }), limits)).toEqual({
    files: new Map([[name, Buffer.alloc(0)]]),
  });
});

test.each(["SymbolicLink", "Link"] as const)("a %s is an empty file, and is not followed", async (type) => {
  expect(await unpackChartArchive(packEmptyEntry({ path: "chart/a", type, linkpath: "../b" }), limits)).toEqual({
    files: new Map([["a", Buffer.alloc(0)]]),
  });
});

const outside = "outside of the chart's folder";

test.each<[string, Buffer, string]>([
  ["a parent folder", pack({ "chart/../../a": "" }), `"chart/../../a" ${outside}`],
  ["a parent folder behind backslashes", pack({ "chart\\..\\..\\a": "" }), outside],
  ["an absolute path", pack({ "chart//a": "" }), outside],
  ["no top folder", pack({ "Chart.yaml": "" }), outside],
  ["a drive", pack({ "chart\\C:\\a": "" }), outside],
  [
    "such a path in an extended header",
    packEmptyEntry({ path: "a" }, new Pax({ path: "a/../../b" }).encode()),
    outside,
  ],
  ["a second layer of compression", gzipSync(gzipSync(valid)), "not a valid"],
  ["a cut file", gzipSync(valid.subarray(0, 1_000)), "not a valid"],
  ["a wrong checksum", gzipSync(Buffer.concat([Buffer.from("x"), valid.subarray(1)])), "not a valid"],
  ["nothing in it", gzipSync(""), "not a valid"],
])("an archive with %s is refused, as by Helm", async (_, archive, problem) => {
  expect(await unpackChartArchive(archive, limits)).toEqual({ problem: expect.stringContaining(problem) });
});

function packSparseFile(size: number): Buffer {
  const fields = { major: 1, minor: 0, name: "chart/holes", realsize: size };
  // A record starts with its own length, which has two digits here.
  const records = Object.entries(fields).map(([key, value]) => ` GNU.sparse.${key}=${value}\n`);
  const entries = [
    ["ExtendedHeader", records.map((record) => `${record.length + 2}${record}`).join("")],
    ["File", `${"1\n2\n1\n".padEnd(512, "\0")}x`],
  ] as const;
  const blocks = entries.flatMap(([type, body]) => {
    const header = Buffer.alloc(512);
    new Header({ path: "chart/GNUSparseFile.0/holes", type, size: body.length }).encode(header);
    return [header, Buffer.from(body.padEnd(Math.ceil(body.length / 512) * 512, "\0"))];
  });
  return gzipSync(Buffer.concat([...blocks, Buffer.alloc(1024)]));
}

test("a sparse file gets its name and its holes", async () => {
  expect(await unpackChartArchive(packSparseFile(4), limits)).toEqual({
    files: new Map([["holes", Buffer.from("\0\0x\0")]]),
  });
});

test.each<[string, Buffer, string]>([
  ["a path that only Windows leads out of", pack({ "chart/a/.. /b": "" }), "not safe to unpack"],
  ["too many files", pack({ "x/a": "", "x/b": "", "x/c": "", "x/d": "" }), "more than 3 files"],
  ["too many bytes", pack({ "x/a": "x".repeat(2 ** 20) }), "more than 1 MiB"],
  ["too large a hole", packSparseFile(2 ** 40), "more than 1 MiB"],
])("an archive with %s is refused by a limit of ours", async (_, archive, problem) => {
  expect(await unpackChartArchive(archive, limits)).toEqual({
    problem: expect.stringContaining(problem),
    isAtLimit: true,
  });
});
