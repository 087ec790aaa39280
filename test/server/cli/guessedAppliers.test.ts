/** A pass that rests on a guessed deployer is tried with its alternative, and is no all-clear if that fails. */
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { setUp } from "../../support/resolve.ts";

const changed = "kind: ConfigMap\ndata:\n  a: new\n  b: x\n";

function check(owner: string, flags = "", manifest = changed) {
  const { root } = setUp(manifest, `data:\n  a: old # @${owner}\n  b: x # @${owner}\n`);
  return cli(`check -f web.yaml --live live.json ${flags}`.trim(), { cwd: root });
}

test.each([
  ["Terraform", "", "Terraform"],
  ["pulumi-kubernetes-1a2b", "", "Pulumi"],
  ["ci", "--server-side", '"ci"'],
  ["kustomize-controller", "--server-side", "Flux"],
])("the verdict for an object of %s names its condition: %s", async (owner, flags, name) => {
  const { stdout, code } = await check(owner, flags);
  expect(stdout).toContain(
    `warning: Apply will fail if kubectl applies this file with --server-side: ${name} set data.a`,
  );
  expect(stdout).toContain("1 not checked");
  expect(code).toBe(0);
  expect((await check(owner, `${flags} --strict`.trim())).code).toBe(1);
});

test.each(["Terraform", "pulumi-kubernetes-1a2b"])(
  "--server-side means kubectl over an object of %s",
  async (owner) => {
    const { stdout, code } = await check(owner, "--server-side");
    expect([code, stdout]).toEqual([1, expect.stringContaining("[apply-conflict]")]);
  },
);

test("a field that the guessed deployer overwrites keeps its one warning", async () => {
  const { stdout } = await check("kubectl-create=Update");
  expect(stdout).toContain("[takes-over]");
  expect(stdout).toContain("1 to update; 1 warning");
});

test.each([
  ["the deployer is evidenced", "ci", "", changed],
  ["it is declared", "Terraform", "--field-manager Terraform", changed],
  ["the alternative is forced", "ci", "--server-side --force-conflicts", changed],
  ["the file is unchanged", "Terraform", "", changed.replace("new", "old")],
  ["the file only adds a field", "Terraform", "", `${changed.replace("new", "old")}  c: new\n`],
])("nothing is asked if %s", async (_, owner, flags, manifest) => {
  const { stdout } = await check(owner, flags, manifest);
  expect(stdout).toContain("no findings");
  expect(stdout).not.toContain("not checked");
});
