/** Many conflicts are tried and written together, with the same result as one by one. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { conflictingKeysFlags, printConflictingKeys } from "../../support/conflictingKeys.ts";
import { folderWith } from "../../support/folder.ts";

async function resolve(files: Readonly<Record<string, string>>, flags: string) {
  const { root } = folderWith(files);
  const answer = await cli(`resolve ${conflictingKeysFlags} ${flags}`, { cwd: root });
  return { ...answer, written: readFileSync(`${root}/maps.yaml`, "utf8") };
}

test.each([
  { shape: "one object", printFiles: (count: number) => printConflictingKeys(1, count) },
  { shape: "many objects", printFiles: (count: number) => printConflictingKeys(count, 1) },
])("a field among many of $shape has the same choices as among few", async ({ printFiles }) => {
  const describeThirdField = async (count: number): Promise<string | undefined> =>
    (await resolve(printFiles(count), "--verbose")).stdout.split("\n\n")[2];
  const amongFew = await describeThirdField(3);
  expect(amongFew).toMatch(/\[take-theirs\].*next edit of it will conflict.*\[keep-mine\]/s);
  expect(await describeThirdField(20)).toBe(amongFew);
});

test("a field that cannot be edited costs the others none of their choices", async () => {
  const files = printConflictingKeys(1, 40);
  const manifest = files["maps.yaml"]?.replace("mine: x", "").replace("k0: file", "k0: &v file\n  mine: *v") ?? "";
  const { stdout } = await resolve({ ...files, "maps.yaml": manifest }, "--color=never");
  expect(stdout).toMatch(/\[remove\] .*\(possible for 39 of 40\)/);
});

test("each field's JSON has only its own edit", async () => {
  const { fields } = JSON.parse((await resolve(printConflictingKeys(1, 20), "-o json")).stdout);
  expect(fields[2].resolutions).toContainEqual(
    expect.objectContaining({
      intent: "take-theirs",
      steps: [expect.objectContaining({ edits: [expect.objectContaining({ newText: "live" })] })],
    }),
  );
});

test("different choices are written together", async () => {
  const files = printConflictingKeys(2, 20);
  const choices = "--choose-all some-operator=take-theirs --choose k1=leave --choose k2=keep-mine";
  const { written, stderr } = await resolve(files, `${choices} --write`);
  expect(written, stderr).toBe(
    files["maps.yaml"]?.replaceAll("  k1: file\n", "").replaceAll(/(?<!k2): file/g, ": live"),
  );
});
