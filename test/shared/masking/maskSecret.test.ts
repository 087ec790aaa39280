import { createHmac } from "node:crypto";
import { expect, test } from "vitest";
import { lastAppliedAnnotation } from "../../../shared/apply/lastApplied.ts";
import { parseJson, printJson } from "../../../shared/fieldpath/json.ts";
import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { maskSecret } from "../../../shared/masking/maskSecret.ts";
import { readMaskedByteLength } from "../../../shared/masking/tokens.ts";

const digest = (bytes: Uint8Array): string => createHmac("sha256", "key of this process").update(bytes).digest("hex");

function maskContent(content: object): Value {
  return maskSecret(
    parseJson(JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata: { name: "s" }, ...content })).value,
    digest,
  );
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");

test.each(["a", "ab", "abc", "p4ssw0rd", "grüße 🔑", "\u0000\u00ff"])(
  "data and stringData of %j mask to the same token",
  (text) => {
    const object = maskContent({ data: { a: base64(text) }, stringData: { a: text } });
    expect(stringAt(object, "data", "a")).toBe(stringAt(object, "stringData", "a"));
    expect(readMaskedByteLength(stringAt(object, "data", "a") ?? "")).toBe(Buffer.byteLength(text));
  },
);

test("base64 with line breaks masks as another spelling of the same bytes, and reveals no more", () => {
  const whole = base64("a certificate");
  const object = maskContent({
    data: { a: whole, b: `${whole.slice(0, 8)}\n${whole.slice(8)}\n`, c: `${whole}\r\n` },
    stringData: { a: "a certificate" },
  });
  const [a, b, c] = ["a", "b", "c"].map((key) => stringAt(object, "data", key) ?? "");
  expect(b).toBe(c);
  expect(b).not.toBe(a);
  expect(b?.trimEnd()).toBe(stringAt(object, "stringData", "a"));
  expect(readMaskedByteLength(b ?? "")).toBe(13);
});

test("different values give different tokens", () => {
  const object = maskContent({ data: { a: base64("one"), b: base64("two") } });
  expect(stringAt(object, "data", "a")).not.toBe(stringAt(object, "data", "b"));
});

test.each(["hunter2!", "not base64 at all", "aHVudGVyMg"])("no trace of %s remains anywhere", (secret) => {
  const inner = JSON.stringify({ apiVersion: "v1", kind: "Secret", data: { a: secret }, stringData: { b: secret } });
  for (const content of [
    { data: { a: secret, n: 12345, m: { x: secret }, l: [secret] }, stringData: { a: secret } },
    { data: secret },
    { data: [secret] },
    { metadata: { annotations: { [lastAppliedAnnotation]: inner } } },
    { metadata: { annotations: { [lastAppliedAnnotation]: `broken ${secret}` } } },
  ]) {
    const text = printJson(maskContent(content));
    expect(text).not.toContain(secret);
    expect(text).not.toContain("12345");
  }
});

test("keys, other fields and value types are preserved", () => {
  const object = maskContent({ type: "Opaque", data: { a: null, n: 1, b: true }, metadata: { labels: { app: "x" } } });
  expect(valueAt(object, "data")).toEqual(
    new Map<string, Value>([
      ["a", null],
      ["n", 0],
      ["b", false],
    ]),
  );
  expect(stringAt(object, "type")).toBe("Opaque");
  expect(stringAt(object, "metadata", "labels", "app")).toBe("x");
});

test("the masked last-applied annotation can still be compared", () => {
  const inner = JSON.stringify({ apiVersion: "v1", kind: "Secret", data: { a: base64("x") } });
  const object = maskContent({
    data: { a: base64("x") },
    metadata: { annotations: { [lastAppliedAnnotation]: inner } },
  });
  const lastApplied = parseJson(stringAt(object, "metadata", "annotations", lastAppliedAnnotation) ?? "").value;
  expect(valueAt(lastApplied, "data", "a")).toBe(valueAt(object, "data", "a"));
});

test("other kinds are not masked", () => {
  const config = parseJson('{"apiVersion":"v1","kind":"ConfigMap","data":{"a":"x"}}').value;
  expect(maskSecret(config, digest)).toBe(config);
});

test("a referenced Secret's name is shown, but an embedded Secret's values are not", () => {
  const using = (one: object): Value =>
    maskSecret(
      parseJson(JSON.stringify({ kind: "Gateway", spec: { refs: [{ kind: "Secret", name: "tls", ...one }] } })).value,
      digest,
    );
  expect(printJson(using({ group: "", namespace: "shop" }))).toContain('"name":"tls"');
  expect(printJson(using({ stringData: { a: "hunter2" } }))).not.toMatch(/hunter2|tls/);
  expect(printJson(using({ token: "hunter2" }))).not.toMatch(/hunter2|tls/);
});
