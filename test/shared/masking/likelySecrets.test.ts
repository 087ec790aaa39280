import { expect, test } from "vitest";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { decideLiveMasking } from "../../../shared/masking/hiddenValues.ts";
import { replaceMaskTokens } from "../../../shared/masking/tokens.ts";

function hide(plain: unknown): unknown {
  const value = fromPlainJson(plain);
  const masked = decideLiveMasking([value], (bytes) => bytes.join("")).mask(value, []);
  return JSON.parse(replaceMaskTokens(printJson(masked), () => "*"));
}

test.each([
  [{ url: "postgres://app:p@ss@db:5432/shop" }, { url: "postgres://app:*@db:5432/shop" }],
  [{ url: "postgres://app:a/b:c@db:5432/shop" }, { url: "postgres://app:*@db:5432/shop" }],
  [
    { password: "first/Pw+1", url: "https://db/?p=first%2FPw%2B1&q=100%" },
    { password: "*", url: "https://db/?p=*&q=100%" },
  ],
  [{ args: ["--password", "abc", "--level", "abc"] }, { args: ["--password", "*", "--level", "abc"] }],
  [{ sql: "CREATE USER a PASSWORD 'abc'" }, { sql: "CREATE USER a PASSWORD '*'" }],
  [{ pin: { password: 1234 } }, { pin: { password: "*" } }],
  [
    { config: '{"token":"first-Pw-1","password":"second-Pw-2"}', a: "first-Pw-1", b: "x/second-Pw-2/y" },
    { config: '{"token":"*","password":"*"}', a: "*", b: "x/*/y" },
  ],
  [
    { password: "first-Pw-1", basic: btoa("first-Pw-1") },
    { password: "*", basic: "*" },
  ],
  [
    { password: "postgres", user: "postgres" },
    { password: "*", user: "postgres" },
  ],
])("%j is hidden as %j", (plain, expected) => {
  expect(hide(plain)).toEqual(expected);
});

test.each([
  { annotations: { "cert-manager.io/cluster-issuer": "letsencrypt-1", "cert-manager.io/duration": "2160h" } },
  { annotations: { "argocd.argoproj.io/tracking-id": "keycloak:apps/Deployment:auth/keycloak" } },
  { secret: { secretName: "tls-2024", defaultMode: 420, items: [{ key: "tls.crt", path: "tls.crt" }] } },
  { controllerTolerations: [{ key: "gpu", operator: "Exists" }] },
  { env: [{ name: "PASSWORD_FILE", value: "/run/secrets/db-1" }] },
  { env: [{ name: "DB_PASSWORD", value: "$(FROM_SECRET)" }] },
  { args: ["--solver=quay.io/jetstack/cert-manager-solver:v1.14.0", "--url=http://keycloak:8080/realms"] },
  { url: "https://example.com:8443/users/@me", chart: "oci://example.com:5000/web@sha256:abc" },
  { config: '{"name":"router","typedConfig":{"@type":"example.com/Router"}}' },
  { help: "Press any key to go on" },
  { openAPIV3Schema: { properties: { password: { description: "The password of the user" } } } },
])("%j only tells about secrets, and is shown", (plain) => {
  expect(hide(plain)).toEqual(plain);
});
