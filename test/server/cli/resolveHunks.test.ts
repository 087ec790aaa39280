/** `check` and `resolve` on a field that is one value to the API server, and several hunks to its reader. */

import { describe, expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { setUp } from "../../support/resolve.ts";

/** Plays a server-side apply by kubectl of `base`, after which somebody edited the live object. */
function setUpHistory(base: object, manifest: string, live: string) {
  const annotation = `kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify(base)}' # @kubectl-last-applied`;
  const { root, read, text } = setUp(
    manifest,
    `metadata:\n  annotations:\n    ${annotation}\n${live} # @kubectl-edit=Update\n`,
  );
  const run = (line: string) =>
    cli(`${line} -f web.yaml --live live.json --field-manager kubectl --server-side`, { cwd: root });
  return { read, text, run, runJson: async (line: string) => JSON.parse((await run(`${line} -o json`)).stdout) };
}

describe("a text", () => {
  const base = "workers 2;\nlisten 8080;\nroot /srv;\ntimeout 30;\n";
  const mine = base.replace("30", "60");
  const theirs = base.replace("2", "8");
  const setUpText = (fileText: string, liveText: string, key = "server.conf", baseText = base) =>
    setUpHistory(
      { data: { [key]: baseText } },
      `kind: ConfigMap\ndata:\n  ${key}: | # the server\n${fileText.replace(/^(?=.)/gm, "      ")}`,
      `data:\n  ${key}: ${JSON.stringify(liveText)}`,
    );
  const listIntents = (field: { resolutions: { intent: string; recommended: boolean }[] }) =>
    field.resolutions.map(({ intent, recommended }) => (recommended ? `${intent}!` : intent));

  test("merges by lines, and only the merged line of the file changes", async () => {
    const { run, read, text } = setUpText(mine, theirs);
    const { stdout } = await run("resolve --yes --write");
    expect(read()).toBe(text.replace("workers 2", "workers 8"));
    expect(stdout).toContain("~ server.conf\n    - timeout 30;\n    + timeout 60;");
  });

  test("has a finding and hunks that name each side's lines", async () => {
    const [finding] = (await setUpText(mine, theirs).runJson("check")).findings;
    expect(finding.message).toContain("changed line 1 of ");
    const hunk = { kind: "lines", path: finding.path };
    expect(finding.hunks).toEqual([
      { ...hunk, changedBy: "them", mine: "workers 2;\n", theirs: "workers 8;\n", line: { mine: 1, theirs: 1 } },
      { ...hunk, changedBy: "me", mine: "timeout 60;\n", theirs: "timeout 30;\n", line: { mine: 4, theirs: 4 } },
    ]);
  });

  test("is not merged if both changed one line, and the reason is given", async () => {
    const { run, runJson } = setUpText(mine, base.replace("30", "90"));
    expect((await run("resolve")).stdout).toContain("Not possible: merge, since both sides changed the same lines");
    expect((await runJson("resolve")).fields[0].hunks).toMatchObject([{ changedBy: "both" }]);
  });

  test("of a mebibyte gets the whole-value choices, and the reason", async () => {
    const rest = `# ${"x".repeat(1021)}\n`.repeat(1024);
    const [finding] = (await setUpText(mine + rest, theirs + rest, "server.conf", base).runJson("check")).findings;
    expect(finding.advice).toContain("No merge is offered: the value is too large to merge quickly");
    expect(listIntents(finding).sort()).toEqual(["keep-mine", "leave", "take-theirs"]);
  });

  test.each([
    ["holds access rules", mine, theirs, "policy.csv"],
    ["would have a setting twice", `${base}gzip on;\n`, `gzip off;\n${base}`, "server.conf"],
  ])("that %s is merged only on request", async (_, fileText, liveText, key) => {
    const intents = listIntents((await setUpText(fileText, liveText, key).runJson("resolve")).fields[0]);
    expect(intents).toContain("merge");
    expect(intents.join()).not.toContain("!");
  });
});

test("a list that is too long to merge gets the whole-value choices, and the reason", async () => {
  const base = Array.from({ length: 5_000 }, (_, index) => `--flag${index}=1`);
  const place = (args: readonly string[]) => `spec:\n  containers:\n  - name: app\n    args: [${args}]`;
  const { runJson } = setUpHistory(
    { template: { spec: { containers: [{ name: "app", args: base }] } } },
    `kind: PodTemplate\ntemplate:\n${place([...base, "--mine=1"]).replace(/^/gm, "  ")}\n`,
    `template:\n${place([...base, "--theirs=1"]).replace(/^/gm, "  ")}`,
  );
  const [finding] = (await runJson("check")).findings;
  expect(finding.advice).toContain("No merge is offered: the value is too large to merge quickly");
  expect(finding.hunks).toMatchObject([{ kind: "value" }]);
  expect(finding.resolutions.map(({ intent }: { intent: string }) => intent).sort()).toEqual([
    "keep-mine",
    "leave",
    "take-theirs",
  ]);
});

describe("resolve at ten times the size", () => {
  /** Each side changes every tenth entry. */
  const listEntries = (length: number, changed: number): string[] =>
    Array.from({ length }, (_, index) => `--flag${index}=${index % 10 === changed}`);
  const printArguments = (args: readonly string[]) =>
    `template:\n  spec:\n    containers:\n    - name: app\n      args:\n${args.map((flag) => `      - ${flag}`).join("\n")}`;
  const setUpList = (length: number) =>
    setUpHistory(
      { template: { spec: { containers: [{ name: "app", args: listEntries(length, -1) }] } } },
      `kind: PodTemplate\n${printArguments(listEntries(length, 0))}\n`,
      `template:\n  spec:\n    containers:\n    - name: app\n      args: [${listEntries(length, 5)}]`,
    );
  const setUpText = (length: number) =>
    setUpHistory(
      { data: { conf: `${listEntries(length, -1).join("\n")}\n` } },
      `kind: ConfigMap\ndata:\n  conf: |\n    ${listEntries(length, 0).join("\n    ")}\n`,
      `data:\n  conf: ${JSON.stringify(`${listEntries(length, 5).join("\n")}\n`)}`,
    );

  test.each([
    ["a list", setUpList],
    ["a text", setUpText],
  ])("takes no more than n log n for %s", { tags: "cpu-ratio" }, async (_, setUpValue) => {
    const measure = async (length: number): Promise<number> => {
      const { runJson } = setUpValue(length);
      const times: number[] = [];
      for (let turn = 0; turn < 3; turn++) {
        const start = process.threadCpuUsage();
        const { fields } = await runJson("resolve --choose-all kubectl-edit=merge");
        const { user, system } = process.threadCpuUsage(start);
        expect(fields).toMatchObject([{ chosen: "merge" }]);
        times.push(user + system);
      }
      return Math.min(...times);
    };
    const large = await measure(4_500);
    const small = await measure(450);
    // n log n gives 14, and quadratic work 100.
    expect(large / small).toBeLessThan(20);
  });
});

test("a route that was added to a nested list is named, with what force does to it", async () => {
  const toPath = (path: string) => ({
    path,
    pathType: "Prefix",
    backend: { service: { name: "web", port: { number: 80 } } },
  });
  const toRules = (...paths: string[]) => [{ host: "shop.example.com", http: { paths: paths.map(toPath) } }];
  const { runJson } = setUpHistory(
    { spec: { rules: toRules("/api") } },
    `kind: Ingress\nspec:\n  rules: ${JSON.stringify(toRules("/api"))}\n`,
    `spec:\n  rules: ${JSON.stringify(toRules("/api", "/webhooks"))}`,
  );
  const [finding] = (await runJson("check")).findings;
  expect(finding.message).toContain("kubectl edit added /webhooks to rules, an atomic list");
  expect(finding.advice).toContain('--force-conflicts, which removes the path "/webhooks" of shop.example.com');
  expect(finding.hunks).toEqual([
    { kind: "item", path: ".spec.rules[0].http.paths[1]", changedBy: "them", theirs: toPath("/webhooks") },
  ]);
});

test.each(["check", "resolve"])("the hunks of %s show no line of a Secret", async (command) => {
  const encode = (text: string): string => Buffer.from(text).toString("base64");
  const [base, mine, theirs] = ["canary-a\nb\nc\n", "canary-mine\nb\nc\n", "canary-a\nb\ncanary-theirs\n"].map(encode);
  const { run } = setUpHistory(
    { kind: "Secret", data: { file: base } },
    `kind: Secret\ndata:\n  file: ${mine}\n`,
    `data:\n  file: ${theirs}`,
  );
  const { stdout } = await run(`${command} -o json`);
  const { findings, fields = findings } = JSON.parse(stdout);
  expect(fields[0].hunks).toMatchObject([{ kind: "value", mine: "(hidden, 16 bytes)", theirs: "(hidden, 25 bytes)" }]);
  for (const planted of ["canary", base, mine, theirs, "hidden:"]) expect(stdout).not.toContain(planted);
});
