import { expect, test } from "vitest";
import { redactCredentials, redactSignInLine } from "../../../shared/masking/pluginOutput.ts";

test.each(["password:", "Bearer"])("a plugin's value that is aligned in a column after %s is hidden", (label) => {
  const start = label.padEnd(30);
  for (const redact of [redactCredentials, redactSignInLine]) expect(redact(`${start}abc123`)).toBe(`${start}[hidden]`);
});
