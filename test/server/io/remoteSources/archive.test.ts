import { gunzipSync, gzipSync } from "node:zlib";
import { Header, type HeaderData, Pax } from "tar";
import { expect, test } from "vitest";
import { packTgzArchive, unpackTgzArchive } from "../../../../server/io/remoteSources/archive.ts";

const limits = { maxBytes: 2 ** 20, maxFiles: 3 };
const pack = (files: Readonly<Record<string, string>>): Buffer => packTgzArchive(new Map(Object.entries(files)));

function packEmptyEntry(data: HeaderData, before: Uint8Array = Buffer.alloc(0)): Buffer {
  const block = Buffer.alloc(512);
  new Header({ size: 0, type: "File", ...data }).encode(block);
  return gzipSync(Buffer.concat([before, block, Buffer.alloc(1024)]));
}

test("files keep their names and contents, also with a long name or without content", async () => {
  const files = { "chart/empty": "", [`chart/${"é".repeat(120)}.yaml`]: "a: b\n", "chart/large": "x".repeat(70_000) };
  expect(await unpackTgzArchive(pack(files), limits)).toEqual({
    files: new Map(Object.entries(files).map(([name, text]) => [name, Buffer.from(text)])),
  });
});

const valid = gunzipSync(pack({ "chart/a": "x".repeat(2_000) }));

test.each<[string, Buffer, string]>([
  ["a parent folder", pack({ "chart/../../a": "" }), "leaves its folder"],
  ["an absolute path", pack({ "/a": "" }), "leaves its folder"],
  ["a drive", pack({ "C:\\a": "" }), "leaves its folder"],
  [
    "such a path in an extended header",
    packEmptyEntry({ path: "a" }, new Pax({ path: "../a" }).encode()),
    "leaves its folder",
  ],
  ["a link", packEmptyEntry({ path: "a", type: "SymbolicLink", linkpath: "b" }), "a link or a special file"],
  ["a sparse file", packEmptyEntry({ path: "a", type: "SparseFile" }), "a link or a special file"],
  ["too many files", pack({ a: "", b: "", c: "", d: "" }), "more than 3 files"],
  ["too many bytes", pack({ a: "x".repeat(2 ** 20) }), "more than 1 MiB"],
  ["a second layer of compression", gzipSync(gzipSync(valid)), "not a valid"],
  ["a cut file", gzipSync(valid.subarray(0, 1_000)), "not a valid"],
  ["a wrong checksum", gzipSync(Buffer.concat([Buffer.from("x"), valid.subarray(1)])), "not a valid"],
  ["nothing in it", gzipSync(""), "not a valid"],
])("an archive with %s is refused", async (_, archive, problem) => {
  expect(await unpackTgzArchive(archive, limits)).toEqual({ problem: expect.stringContaining(problem) });
});
