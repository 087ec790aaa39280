/** Which values their form hides, under a name that says nothing. */
import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { maskLikelySecrets } from "../../../shared/masking/likelySecrets.ts";
import { findSecretForms } from "../../../shared/masking/secretForms.ts";
import { maskLine, replaceMaskTokens } from "../../../shared/masking/tokens.ts";

function hide(plain: unknown): unknown {
  const masked = maskLikelySecrets(fromPlainJson(plain), [], () => "");
  return JSON.parse(replaceMaskTokens(printJson(masked), () => "*"));
}

const generate = (length: number, encoding: "hex" | "base64" | "base64url" = "hex", seed = 0): string =>
  createHash("sha512").update(String(seed)).digest(encoding).slice(0, length);

const random = generate(60, "base64").replace(/[+/]/g, "").slice(0, 24);
const spoken = "NotRealExampleExampleExample";
const commit = generate(40);
const digest = generate(64);
const uid = "550e8400-e29b-41d4-a716-446655440000";

test.each([
  ["*", random],
  ["*", generate(16)],
  ["*", ["a8f3k1m9q", "7z4x6b2c5"].join("")],
  ["*", generate(32)],
  ["*", digest],
  ["*", `${generate(43, "base64")}=`],
  ["*", `${spoken}00000000`],
  ["*", ["ghp", spoken].join("_")],
  ["*", ["sk", "live", spoken].join("_")],
  ["*", ["AI", "za", spoken].join("")],
  ["*", ["AK", "IA", "EXAMPLEEXAMPLEAB"].join("")],
  ["sgp_*", commit],
  ["https://chat.example.com/hooks/*/post", random],
  ["https://store.example.net/c?sv=2022-11-02&sig=*&sp=r", `${random}%2BkQ9z`],
  ["https://store.example.net/c?sig=*", commit],
  ["https://api.example.org/bot:*/send", random],
  ["--alerts=* --workers=4", random],
  ["region: north\nalerts: *\nworkers: 4\n", random],
  ['{"alerts":"*","workers":4}', generate(32)],
  ["# ask Ann before you change *", random],
])("%j hides %s, and nothing else", (text, secret) => {
  const place = (value: string) => ({ env: [{ name: "PAYMENTS", value }] });
  expect(hide(place(text.replace("*", secret)))).toEqual(place(text));
});

test.each(["hex", "base64", "base64url"] as const)(
  "at most one generated key in fifty stays readable: %s",
  (encoding) => {
    const keys = Array.from({ length: 500 }, (_, seed) => generate(32, encoding, seed));
    expect(keys.filter((key) => String(hide(key)).length > 12).length).toBeLessThanOrEqual(10);
  },
);

test.each([
  ["", "1"],
  ["", "x"],
  ["ghp_", "x"],
  ["Bearer ", "x"],
  ["-----BEGIN", "x"],
])("%j and ten million times %j overflow no stack", (start, filler) => {
  expect(() => findSecretForms(start + filler.repeat(10_000_000), false)).not.toThrow();
});

test("an annotation, and a line that has a masked value already, are searched too", () => {
  const annotations = { a: random, b: `https://chat.example.com/${generate(32)}` };
  expect(hide({ annotations })).toEqual({ annotations: { a: "*", b: "https://chat.example.com/*" } });
  expect(hide(`${maskLine("filled", () => random)} ${random}`)).toBe("* *");
});

test.each([
  { annotations: { "checksum/config": digest, "example.com/config": generate(32) } },
  { labels: { "applyset.kubernetes.io/part-of": `applyset-${generate(43, "base64url")}-v1` } },
  { CONFIG_HASH: digest, args: [`--config-checksum=${digest}`], text: `a: b\nsha256: ${digest}\n` },
  { integrity: `sha384-${generate(64, "base64")}` },
  { RELEASE: commit, BUILD: `MyApp2-1.4-g${commit}`, at: `main@sha1:${commit}` },
  { source: `https://git.example.com/web/raw/${commit}/a.yaml?ref=${commit}` },
  { TENANT: uid, volume: `pvc-${uid}`, scope: `/subscriptions/${uid}/resourceGroups/MC_shop_aks1_westeurope` },
  { POD: "web-7d9f8b6c5d-x2x4q", CONFIG: "web-config-8g2h5k9f7m", claimName: `data-${generate(32)}` },
  { args: [`--helper=registry.example.com/helper:v1-${generate(24)}`, `--proxy=example.com/proxy@sha256:${digest}`] },
  { UPSTREAM: `${generate(32)}-1234567890.us-east-1.elb.amazonaws.com`, SUBNET: "subnet-0123456789abcdef0" },
  { clientConfig: { caBundle: generate(80, "base64") } },
  { resources: ["mutatingwebhookconfigurations", "persistentvolumeclaims", "ec2nodeclasses"] },
  { type: "envoy.extensions.upstreams.http.v3.Http2ProtocolOptions", POLICY: "AmazonEC2ContainerRegistryReadOnly" },
  { JAVA_OPTS: "-XX:+UseG1GC -XX:MaxRAMPercentage=75.0 -XX:+HeapDumpOnOutOfMemoryError -Xmx512m" },
  { CIPHERS: "ECDHE-RSA-AES128-GCM-SHA256:TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256" },
  { BACKUP: "nightlybackup20240101T120000Z", LIMIT: "18446744073709551615", AWS_REGION: "eu-central-1" },
  { EXAMPLE: `id${"x".repeat(30)}1a` },
  { config: '{"from":"noreply@example.com"}' },
])("%j is shown", (plain) => {
  expect(hide(plain)).toEqual(plain);
});
