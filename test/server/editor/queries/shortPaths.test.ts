import { expect, test } from "vitest";
import { shortenPaths } from "../../../../server/editor/views/shortPaths.ts";

test.each([
  ["overlays/prod: no change", "overlays/prod: no change"],
  ["Apply of kubernetes/apps/storefront/overlays/prod-eu will fail", "Apply of …/storefront/…/prod-eu will fail"],
  [
    "clusters/prod/kubernetes/apps/storefront: 1 apply conflict · clusters/dev/kubernetes/apps/storefront: no change",
    "…/prod/…/apps/storefront: 1 apply conflict · …/dev/…/apps/storefront: no change",
  ],
  ["claim a-rather-long-namespace/a-rather-long-name", "claim a-rather-long-namespace/a-rather-long-name"],
  ["oci://registry.example.com/charts/stable/storefront", "oci://registry.example.com/charts/stable/storefront"],
])("%s", (text, expected) => expect(shortenPaths(text)).toBe(expected));
