/** A force that takes nothing from anybody needs no question, unless the apply has a conflict that is still open. */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { answering, printLive, setUp } from "../../support/resolve.ts";

const base = "workers 2;\nlisten 8080;\nroot /srv;\ntimeout 30;\n";
const theirs = base.replace("2", "8");
const merged = theirs.replace("30", "60");

const otherManifest = "kind: ConfigMap\nmetadata: {name: other}\ndata:\n  mode: fast\n";
const otherLive = "metadata: {name: other}\ndata:\n  mode: slow # @tuner=Update\n";

function changeLive(root: string, change: (live: { metadata: object }) => object): void {
  const file = path.join(root, "live.json");
  writeFileSync(file, JSON.stringify(change(JSON.parse(readFileSync(file, "utf8")))));
}

/** `otherComment` is given to add a second object with an ordinary conflict, and follows its value. */
function setUpText(fileText: string, otherComment?: string) {
  const annotation = `kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify({ data: { conf: base } })}'`;
  const { root, text } = setUp(
    `kind: ConfigMap\ndata:\n  conf: ${JSON.stringify(fileText)}\n`,
    `metadata:\n  annotations:\n    ${annotation} # @kubectl-last-applied\ndata:\n  conf: ${JSON.stringify(theirs)} # @kubectl-edit=Update\n`,
  );
  const inputs = "-f web.yaml --live live.json --field-manager kubectl --server-side";
  if (otherComment !== undefined) {
    writeFileSync(
      path.join(root, "web.yaml"),
      `${text}---\n${setUp(otherManifest, otherLive).text.replace("fast", `fast${otherComment}`)}`,
    );
    changeLive(root, (live) => ({
      apiVersion: "v1",
      kind: "List",
      items: [live, JSON.parse(printLive(otherManifest, otherLive))],
    }));
  }
  const run = (line: string, ask?: ReturnType<typeof answering>) => cli(`${line} ${inputs}`, { cwd: root, ask });
  return { run, runJson: async (line: string) => JSON.parse((await run(`${line} -o json`)).stdout) };
}

const listRecommended = ({ resolutions }: { resolutions: { intent: string; recommended: boolean }[] }) =>
  resolutions.filter(({ recommended }) => recommended).map(({ intent }) => intent);
const refuseToAnswer = () => expect.unreachable("nothing is left to choose");

describe("a file that has every hunk of the other manager", () => {
  test("has a finding that says just that", async () => {
    const [finding] = (await setUpText(merged).runJson("check")).findings;
    expect(finding.message).toContain("kubectl edit owns conf, and the file has all of their changes");
    expect(finding.advice).toBe("Apply once with --force-conflicts, which overwrites nothing of theirs here");
    expect(listRecommended(finding)).toEqual(["keep-mine"]);
  });

  test("is resolved without a question", async () => {
    const { code, stdout } = await setUpText(merged).run("resolve", refuseToAnswer);
    expect(stdout).toContain("1. Apply once with --force-conflicts");
    expect(code).toBe(0);
  });

  test("is not one that lacks a hunk", async () => {
    const { fields } = await setUpText(base.replace("30", "60")).runJson("resolve");
    expect(fields).toMatchObject([{ chosen: null }]);
  });
});

describe("while another object of the apply has an open conflict", () => {
  const ignoreComment = " # field-ownership-ignore: apply-conflict it is being tried out";
  const states = [
    ["reported", ""],
    ["suppressed", ignoreComment],
  ];

  test.each(states)("force is not recommended, and the advice says why, if that conflict is %s", async (_, comment) => {
    const [finding] = (await setUpText(merged, comment).runJson("check")).findings;
    expect(finding.advice).toContain("Don't force yet: that would also overwrite data.mode");
    expect(finding.advice).not.toContain("--force-conflicts");
    expect(listRecommended(finding)).toEqual([]);
  });

  test("no force is advised or listed as a step beside a suppressed conflict, even for a merge", async () => {
    const { run, runJson } = setUpText(base.replace("30", "60"), ignoreComment);
    const step = "Stop ignoring the conflict on data.mode";
    const [finding] = (await runJson("check")).findings;
    expect(finding.advice).toContain("Don't force yet: that would also overwrite data.mode");
    expect(finding.advice).not.toContain("--force-conflicts");
    expect((await run("check")).stdout).toMatch(/✗ mode .*conflicts with "tuner"/);
    const { code, stdout } = await run("resolve --yes");
    expect(stdout).toContain(step);
    expect(stdout).not.toContain("--force-conflicts");
    expect(code).toBe(1);
    expect((await runJson("resolve --yes")).steps).toMatchObject([{ kind: "edit" }]);
  });

  test("fix --keep-live names no flag for its merge", async () => {
    const { stdout, stderr } = await setUpText(base.replace("30", "60"), "").run("fix --keep-live");
    expect(stdout + stderr).toContain("Don't force yet: that would also overwrite data.mode");
    expect(stdout + stderr).not.toContain("--force-conflicts");
  });

  test.each(states)("--yes does not force, if that conflict is %s", async (state, comment) => {
    const { fields, steps } = await setUpText(merged, comment).runJson("resolve --yes");
    expect(fields).toMatchObject(state === "reported" ? [{ chosen: null }, { chosen: null }] : [{ chosen: null }]);
    expect(JSON.stringify(steps)).not.toContain("force");
  });

  test("only that conflict is a question, and force follows its answer", async () => {
    const { code, stdout } = await setUpText(merged, "").run("resolve --write", answering("t"));
    expect(stdout).toMatch(/1 of 1\n {2}✗ mode /);
    expect(stdout).toContain("Apply once with --force-conflicts");
    expect(code).toBe(0);
  });
});

describe("a conflict with our own older entry", () => {
  const setUpEntry = (otherOwner: string) => {
    const workspace = setUp(
      "kind: ConfigMap\ndata:\n  a: new\n  b: new\n",
      `data:\n  a: old # @ci=Update\n  b: old # ${otherOwner}\n`,
    );
    changeLive(workspace.root, (live) => ({
      ...live,
      metadata: { ...live.metadata, uid: "a1", resourceVersion: "7" },
    }));
    return workspace;
  };

  test("is forced without a question, and keeps the command that merges the entry", async () => {
    const { run, runJson } = setUpEntry("@ci=Update");
    const [finding] = (await runJson("check")).findings;
    expect(listRecommended(finding)).toEqual(["keep-mine"]);
    expect(finding.advice).toMatch(/^Apply once with --force-conflicts, .* Merge the old entry/);
    expect(finding.command).toContain("kubectl patch");
    expect((await run("resolve", refuseToAnswer)).code).toBe(0);
  });

  test("is taken over instead while another conflict is open", async () => {
    const { fields, steps } = await setUpEntry("@kubectl-edit=Update").runJson("resolve --yes");
    expect(fields).toMatchObject([{ chosen: "take-over" }, { chosen: null }]);
    expect(JSON.stringify(steps)).not.toContain("force-conflicts");
  });
});

describe("a value in another notation", () => {
  const setUpQuota = (owner: string, size = "1024Mi") =>
    setUp(`kind: ResourceQuota\nspec:\n  hard:\n    memory: ${size}\n`, `spec:\n  hard:\n    memory: 1Gi # ${owner}\n`);

  test.each([
    ["an edit by hand", "@kubectl-edit=Update", "1024Mi", "keep-mine"],
    ["a manager that may apply it again", "@tuner", "1024Mi", "take-theirs"],
    ["such a manager, at an anchor", "@tuner", "&size 1024Mi\n    limits.memory: *size", "take-theirs"],
  ])("is forced unasked, unless only the live spelling holds: %s", async (_, owner, size, intent) => {
    const [field] = (await setUpQuota(owner, size).runJson("resolve")).fields;
    expect(listRecommended(field)).toEqual([intent]);
    expect(field.chosen).toBe(intent === "keep-mine" ? intent : null);
  });

  test.each(["fix", "fix --unowned"])("is still respelled by %s, which cannot force", async (command) => {
    const { run, read } = setUpQuota("@kubectl-edit=Update");
    await run(`${command} --write`);
    expect(read()).toContain("memory: 1Gi");
  });
});
