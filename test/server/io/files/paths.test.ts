import path from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { joinName, toAbsolutePath, toRelativePath } from "../../../../server/io/files/paths.ts";

const names = fc.constantFrom("a", "ab", "a.b", ".a", ".", "..", "");
const paths = fc
  .array(names, { maxLength: 4 })
  .chain((parts) => fc.constantFrom(parts.join("/"), `/${parts.join("/")}`));

test("the shortcuts agree with Node's functions", async () => {
  await fc.assert(
    fc.property(paths, paths, names, (folder, other, name) => {
      expect(toAbsolutePath(folder)).toBe(path.resolve(folder));
      expect(joinName(folder, name)).toBe(path.join(folder, name));
      for (const file of [other, folder + other])
        expect(toRelativePath(folder, file)).toBe(path.relative(folder, file));
    }),
    { seed: 1, numRuns: 2_000 },
  );
});
