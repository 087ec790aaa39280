import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

test("input at the maximum depth fits a 400 kB stack", () => {
  const program = join(import.meta.dirname, "deepest.ts");
  expect(execFileSync(process.execPath, ["--stack-size=400", program], { encoding: "utf8" })).toBe("26 walks\n");
});
