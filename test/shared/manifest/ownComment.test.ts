import { expect, test } from "vitest";
import { removeValueFromYamlText } from "../../../shared/manifest/keyPaths.ts";

test.each([
  ["a comment that names the key goes", "# How many replicas run\nreplicaCount: 2\nport: 80\n", "port: 80\n"],
  [
    "the comment of a paragraph with one key goes",
    "port: 80\n\n# Two,\n# for failover\nreplicaCount: 2\n\ndns: x\n",
    "port: 80\n\n\ndns: x\n",
  ],
  [
    "the next key keeps its comment",
    "port: 80\r\n# Two\r\nreplicaCount: 2\r\n# Policy\r\ndns: x\r\n",
    "port: 80\r\n# Policy\r\ndns: x\r\n",
  ],
  ["the heading of a group stays", "port: 80\n# Sizing\nreplicaCount: 2\ncpu: 1\n", "port: 80\n# Sizing\ncpu: 1\n"],
  ["the header of the file stays", "# Production\nreplicaCount: 2\n\nport: 80\n", "# Production\n\nport: 80\n"],
  ["commented-out YAML stays", "port: 80\n# replicaCount: 1\nreplicaCount: 2\n", "port: 80\n# replicaCount: 1\n"],
  ["a comment inside the key above stays", "a:\n  b: 1\n  # End of a\nreplicaCount: 2\n", "a:\n  b: 1\n  # End of a\n"],
])("when a value is removed, %s", (_, before, after) => {
  expect(removeValueFromYamlText(before, 0, ["replicaCount"])).toBe(after);
});

test.each([
  ["names the keys after it too", "# Limits of the proxy", "PROXY_TIMEOUT: 1", true],
  ["names a later key that has a comment of its own", "# Proxy", "# In seconds\nPROXY_TIMEOUT: 1", true],
  ["is a label above other keys", "# Proxy settings", "TIMEOUT: 1", true],
  ["also names a longer key", "# PROXY_SIZE and its unit", "PROXY_SIZE_UNIT: m", true],
  ["names the whole key", "# Proxy size", "PROXY_TIMEOUT: 1", false],
  ["is followed by another paragraph", "# Proxy", "\nPROXY_TIMEOUT: 1", false],
])("a comment that %s", (_, comment, rest, stays) => {
  expect(removeValueFromYamlText(`a: 1\n${comment}\nPROXY_SIZE: 5\n${rest}\n`, 0, ["PROXY_SIZE"])).toBe(
    `a: 1\n${stays ? `${comment}\n` : ""}${rest}\n`,
  );
});
