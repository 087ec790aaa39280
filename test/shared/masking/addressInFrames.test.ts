import { expect, test } from "vitest";
import { redactForCodeFrames } from "../../../shared/masking/codeFrames.ts";

test("a code frame hides the user part of an address, and keeps its offsets", () => {
  const text = "resources:\n- https://PLANTED@a.test/x@v1\n- https://u:PL@NTED@a.test\n- oci://a.test/x@sha256:0\n";
  expect(redactForCodeFrames("/a/kustomization.yaml", text, [])).toBe(
    "resources:\n- https://•••••••@a.test/x@v1\n- https://•••••••••@a.test\n- oci://a.test/x@sha256:0\n",
  );
});
