/** `fix` and `resolve --yes` judge an apply as `check` does. */
import { expect, test } from "vitest";
import { setUp } from "../../support/resolve.ts";

const manifest = "kind: ConfigMap\ndata:\n  a: x\n  b: x\n";
const hotfix = "data:\n  a: x # @ci\n  b: z # @kubectl-edit=Update\n";

test.each(["fix", "fix --keep-live --write", "fix --unowned --write", "fix --force-conflicts"])(
  "%s ends with the verdict of check",
  async (command) => {
    const { run } = setUp(manifest, hotfix);
    const { stderr } = await run(command);
    const { stdout } = await run(`check -o plan${command.includes("--force") ? " --force-conflicts" : ""}`);
    const verdict = stdout.slice(stdout.search(/^(?:The apply|Nothing changes)/m));
    expect(verdict).toMatch(/\w{4}/);
    expect(stderr.slice(-verdict.length)).toBe(verdict);
  },
);

test("a preview says what the apply still undoes after the edits", async () => {
  const { run } = setUp(manifest, "data:\n  a: z # @kubectl-edit=Update\n  b: z # @kubectl-edit=Update\n");
  const { stderr } = await run("fix --force-conflicts --keep-live data.a");
  expect(stderr).toMatch(/After these edits, the apply will succeed, and (?:undo|overwrite) 1 .*\nTo choose: /);
});

test("resolve --yes leaves an addition that stays", async () => {
  const { run, read, text } = setUp(manifest, "data:\n  a: x # @ci\n  b: x # @ci\n  c: x # @kubectl-patch=Update\n");
  const { code, stdout } = await run("resolve --yes --write -o json");
  expect([code, JSON.parse(stdout).open, read()]).toEqual([0, 0, text]);
});
