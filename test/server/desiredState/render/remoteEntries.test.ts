import { expect, test } from "vitest";
import { parseRemoteResourceUrl } from "../../../../server/desiredState/render/kustomize/remoteEntries.ts";

test.each([
  [
    "github.com/acme/shop/config/default?ref=v1",
    { kind: "git", url: "https://github.com/acme/shop", ref: "v1" },
    "config/default",
  ],
  [
    "https://example.org/group/team/shop//base?version=v1&timeout=9",
    { kind: "git", url: "https://example.org/group/team/shop", ref: "v1" },
    "base",
  ],
  ["git@example.org:acme/shop.git/base", { kind: "git", url: "git@example.org:acme/shop.git" }, "base"],
  [
    "git::https://example.org/acme/team/_git/shop/base",
    { kind: "git", url: "https://example.org/acme/team/_git/shop" },
    "base",
  ],
  [
    "https://example.org/acme/shop/v1/install.yaml",
    { kind: "file", url: "https://example.org/acme/shop/v1/install.yaml" },
    "",
  ],
])("%s", (address, source, folder) => {
  expect(parseRemoteResourceUrl(address)).toEqual({ source, folder });
});
