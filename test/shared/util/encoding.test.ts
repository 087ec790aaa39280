import { expect, test } from "vitest";
import { encodeBase64 } from "../../../shared/util/encoding.ts";

test.each([
  ["an empty text", ""],
  ["ASCII", "hunter2"],
  ["characters of several bytes", "pä€😀"],
  ["a lone surrogate", "a\ud800b"],
  ["a long text", "ä€x".repeat(50_000)],
])("encodeBase64 encodes %s as Node does", (_, text) => {
  expect(encodeBase64(text)).toBe(Buffer.from(text).toString("base64"));
});
