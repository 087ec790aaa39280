/**
 * `resolve` on plain files. test/resolutions carries the resolutions out with the real tools, and has overlays and
 * charts.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { readFixture } from "../../support/fixture.ts";
import { folderWith } from "../../support/folder.ts";
import { remove } from "../../support/intentLabels.ts";
import { answering, live, manifest, printLive, setUp } from "../../support/resolve.ts";
import * as shop from "../../support/shop.ts";

describe("without a terminal", () => {
  test("--yes prints the recommended edit, writes nothing, and exits 1 while a choice is open", async () => {
    const { run, read, text } = setUp(manifest, live);
    const { code, stdout } = await run("resolve --yes");
    expect(stdout).toContain("-  replicas: 2");
    expect(stdout).toContain("Choose with --choose 'containers[app].image=CHOICE'");
    expect(stdout).not.toContain("will then succeed");
    expect(code).toBe(1);
    expect(read()).toBe(text);
  });

  test("--choose and --write make the edits, after which the check passes", async () => {
    const { run, read, text } = setUp(manifest, live);
    const { code, stdout } = await run("resolve --yes --choose image=take-theirs --write");
    expect(stdout).toContain("The apply will then succeed");
    expect(code).toBe(0);
    expect(read()).toBe(text.replace("  replicas: 2\n", "").replace("app:1", "app:2"));
    expect((await run("check")).code).toBe(0);
  });

  test("force is a step only once no conflict is open", async () => {
    const { runJson } = setUp(manifest, live);
    expect(await runJson("resolve --choose image=keep-mine")).toMatchObject({ steps: [], open: 1, succeeds: false });
    const result = await runJson("resolve --choose Deployment/web:image=keep-mine --yes");
    expect(result).toMatchObject({
      steps: [{ kind: "edit" }, { kind: "option", arguments: ["--force-conflicts"] }],
      succeeds: true,
    });
    expect(result.consequences).toContainEqual(expect.objectContaining({ category: "restart" }));
    expect(result.consequences).toContainEqual(expect.objectContaining({ before: "app:2", after: "app:1" }));
    expect(result.consequences).not.toContainEqual(expect.objectContaining({ path: ".spec.replicas" }));
  });

  test.each([
    ["--choose ports=leave", "no conflicting field is named ports"],
    ["--choose image=merge", "merge is not possible for containers[app].image"],
    ["--choose image=mine", 'invalid value "mine"'],
    ["--choose image", "write PATH=CHOICE"],
  ])("%s is a usage error, and nothing is written", async (flags, message) => {
    const { run, read, text } = setUp(manifest, live);
    expect(await run(`resolve --yes --write ${flags}`)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(message),
    });
    expect(read()).toBe(text);
  });

  test("another error keeps it from promising success", async () => {
    const { run } = setUp(`${manifest}  minReadySeconds: soon\n`, live);
    const { code, stdout } = await run("resolve --yes --choose image=take-theirs");
    expect(stdout).toContain("Correct 1 other error");
    expect(stdout).not.toContain("will then succeed");
    expect(code).toBe(1);
  });
});

describe("on a terminal", () => {
  test("Enter takes only a recommendation, b goes back, and the result is confirmed before it is written", async () => {
    const { run, read, text } = setUp(manifest, live);
    const { code, stdout } = await run("resolve", answering("s", "b", "", "", "t", "y"));
    expect(stdout).toContain(`r  ${remove} replicas; the live value stays (recommended)`);
    expect(code).toBe(0);
    expect(read()).toBe(text.replace("  replicas: 2\n", "").replace("app:1", "app:2"));
  });

  test("a wrong answer is explained, and a typo at the last question does not discard the answers", async () => {
    const { run, read } = setUp(manifest, live);
    const answer = answering("1", "", "", "t", "yse", "y");
    const firstLines: string[] = [];
    await run("resolve", (question) => {
      firstLines.push(question.split("\n")[0] ?? "");
      return answer(question);
    });
    expect(firstLines.filter((line) => line.endsWith("."))).toEqual([
      "That is not one of the choices.",
      "No choice is recommended, so pick one.",
      "Type y or n.",
    ]);
    expect(read()).toContain("app:2");
  });

  test("a letter is refused where its choice is not offered", async () => {
    const { run, read } = setUp(manifest, live);
    const answer = answering("r", "r", "t", "y");
    const questions: string[] = [];
    await run("resolve", (question) => {
      questions.push(question);
      return answer(question);
    });
    expect(questions[2]).toMatch(/^That is not one of the choices\.\nChoose \[t,k,s\]/);
    expect(read()).toContain("app:2");
  });

  test.each([[["q"]], [[""]], [["", "t", ""]]])("the answers %j write nothing", async (answers) => {
    const { run, read, text } = setUp(manifest, live);
    await run("resolve", answering(...answers));
    expect(read()).toBe(text);
  });

  test.each([
    ["web.yaml", (text: string) => `${text}# a note\n`],
    ["live.json", () => printLive(manifest, live.replace("app:2", "app:3"))],
  ])("nothing is written if %s changes before the confirmation", async (name, change) => {
    const { run, read, root, text } = setUp(manifest, live);
    const confirmAfterChange = () => {
      writeFileSync(path.join(root, name), change(text));
      return "y";
    };
    const { code, stderr } = await run("resolve", answering("", "t", confirmAfterChange));
    expect(stderr).toContain("nothing was written: a file or a live object has changed since it was read");
    expect(code).toBe(74);
    expect(read()).toContain("replicas: 2");
  });

  test("an autoscaler that moves on meanwhile does not stop it", async () => {
    const { run, read, root } = setUp(manifest, live);
    const confirmAfterScaling = () => {
      writeFileSync(path.join(root, "live.json"), printLive(manifest, live.replace("replicas: 5", "replicas: 6")));
      return "y";
    };
    expect((await run("resolve", answering("", "t", confirmAfterScaling))).code).toBe(0);
    expect(read()).not.toContain("replicas");
  });
});

describe("check", () => {
  test("ends with the command that resolves the conflicts, and writes no file", async () => {
    const { run, root } = setUp(manifest, live);
    expect((await run("check")).stdout.split("\n\n").at(-1)).toBe(`The apply to shop (as saved) will fail: 2 conflicts.
To choose: kubectl ownership resolve -f web.yaml --live live.json --field-manager ci --server-side
`);
    expect(readdirSync(root).toSorted()).toEqual(["live.json", "web.yaml"]);
  });

  test("gives each resolution as JSON, with edits that a program can make", async () => {
    const { runJson, text } = setUp(manifest, live);
    const [replicas] = (await runJson("check")).findings;
    expect(replicas.resolutions).toMatchObject([
      { intent: "leave", recommended: true, nextApply: "holds", laterEdit: "notInFile", otherConflicts: 1 },
      { intent: "take-theirs", recommended: false, nextApply: "contested", laterEdit: "conflicts" },
      { intent: "keep-mine", recommended: false, nextApply: "contested", laterEdit: "arrives" },
    ]);
    const line = text.split("\n").indexOf("  replicas: 2") + 1;
    expect(replicas.resolutions[0].steps[0].edits).toEqual([
      { range: { start: { line, column: 1 }, end: { line: line + 1, column: 1 } }, newText: "" },
    ]);
  });

  test("has the resolutions of any number of conflicts, as resolve has", async () => {
    const printData = (suffix: string) =>
      `data:\n${Array.from({ length: 26 }, (_, index) => `  k${index}: ${suffix}\n`).join("")}`;
    const { run, runJson } = setUp(`kind: ConfigMap\n${printData("a")}`, printData("b # @tuner"));
    const countResolutions = ({ resolutions }: { resolutions: unknown[] }) => resolutions.length;
    expect((await runJson("check")).findings.map(countResolutions)).toEqual(Array(26).fill(3));
    expect((await run("check")).stdout).toContain("26 conflicts.\nTo choose: ");
    expect((await runJson("resolve")).fields.map(countResolutions)).toEqual(Array(26).fill(3));
  });
});

test("a value that was set by hand and excludes the file's valueFrom is removed by a command, and never by a recommendation", async () => {
  const { runJson } = setUp(
    `${manifest.replace("  replicas: 2\n", "")}        env:\n        - name: MODE\n          valueFrom: {configMapKeyRef: {name: web, key: mode}}\n`,
    `metadata: {name: web, namespace: shop, uid: a1, resourceVersion: "7"}
${live.replace(/ {2}replicas.*\n/, "").replace("app:2 # @kubectl-set=Update", "app:1 # @ci")}        env:
        - name: MODE # @ci
          value: debug # @kubectl-edit=Update
`,
  );
  expect((await runJson("check")).findings[0]).toMatchObject({
    code: "excluded-field",
    resolutions: [
      { intent: "take-theirs", recommended: false },
      { intent: "keep-mine", recommended: false },
    ],
  });
  const result = await runJson("resolve --choose valueFrom=keep-mine");
  expect(result).toMatchObject({ steps: [{ kind: "command" }], succeeds: true });
  expect(result.consequences).toContainEqual(expect.objectContaining({ before: "debug" }));
});

describe("a Secret", () => {
  const secret = "kind: Secret\nstringData: {password: planted-one, user: planted-two, token: planted-three}\n";
  const liveSecret = `data:
  password: cGxhbnRlZC1mb3Vy # @rotator=Update
  user: cGxhbnRlZC10d28= # @ci
  token: cGxhbnRlZC1maXZl # @rotator=Update
`;

  test.each([
    "resolve",
    "resolve -o json",
    "check -o json",
    "resolve --choose password=leave --choose token=leave -o json",
    "resolve --choose password=keep-mine --choose token=leave",
  ])("%s prints none of its values", async (line) => {
    const { stdout, stderr } = await setUp(secret, liveSecret).run(line);
    expect(stdout).toContain("password");
    expect(stdout + stderr).not.toMatch(/planted|cGxhbnRl|hidden:/);
  });

  test("an edit by hand that the file would undo through stringData is reported", async () => {
    const { findings } = await setUp(secret, liveSecret.replaceAll("@rotator", "@kubectl-edit")).runJson("check");
    expect(findings.map(({ path }: { path: string }) => path)).toEqual([
      expect.stringContaining("password"),
      expect.stringContaining("token"),
    ]);
  });

  test("a key that its controller writes again is an overwrite through stringData too, and no loss", async () => {
    const { findings } = await setUp(secret, liveSecret.replaceAll("@rotator", "@external-secrets")).runJson("check");
    const overwrite = {
      code: "takes-over",
      dataLoss: false,
      resolutions: expect.arrayContaining([expect.objectContaining({ intent: "leave" })]),
    };
    expect(findings).toMatchObject([overwrite, overwrite]);
  });

  test("fix --unowned removes the keys that the file would overwrite through stringData", async () => {
    const { run, read } = setUp(secret, liveSecret);
    await run("fix --unowned --write");
    expect(read()).toContain("stringData: {user: planted-two}");
  });

  test("a key that the file would overwrite through stringData can be left to its writer", async () => {
    const { run, read } = setUp(secret, liveSecret);
    expect((await run("resolve --choose password=leave --choose token=leave --write")).code).toBe(0);
    expect(read()).toContain("stringData: {user: planted-two}");
  });
});

test("under a Flux Kustomization, a field that the object needs is left to its controller by an ignore rule", async () => {
  const labels = "labels: {kustomize.toolkit.fluxcd.io/name: apps, kustomize.toolkit.fluxcd.io/namespace: flux-system}";
  const kustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps, namespace: flux-system}
spec:
  interval: 5m
  path: ./apps
  prune: false
  sourceRef: {kind: GitRepository, name: flux-system}
`;
  const { text } = readFixture(`//- manifest\n${manifest}`);
  const liveText = live
    .replace(/replicas: .*/, "replicas: 2")
    .replace("@kubectl-set", "@image-controller")
    .replaceAll("@ci", "@kustomize-controller");
  const { root } = folderWith({
    "cluster/apps.yaml": kustomization,
    "apps/web.yaml": text,
    "live.json": printLive(manifest, `metadata: {name: web, namespace: shop, ${labels}}\n${liveText}`),
  });
  const { stdout, stderr } = await cli("resolve -f apps --live live.json --choose image=leave --write", { cwd: root });
  expect(readFileSync(path.join(root, "cluster/apps.yaml"), "utf8"), stdout + stderr).toMatch(
    /ignore:.*\/spec\/template\/spec\/containers\/0\/image/s,
  );
  expect(readFileSync(path.join(root, "apps/web.yaml"), "utf8")).toBe(text);
});

test("making kubectl forget one field does not forget another that the user removed and a former deployer shares", async () => {
  const spec = { paused: true, replicas: 2, minReadySeconds: 5, revisionHistoryLimit: 3, progressDeadlineSeconds: 60 };
  const { root } = setUp(
    "kind: Deployment\nspec:\n  replicas: 2\n  paused: true\n  revisionHistoryLimit: 3\n  progressDeadlineSeconds: 60\n",
    `metadata:
  name: web
  namespace: shop
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify({ spec })}' # @kubectl-client-side-apply=Update
spec:
  replicas: 5 # @kube-controller-manager=Update/scale
  paused: true # @kubectl-client-side-apply=Update @argocd-controller
  revisionHistoryLimit: 3 # @kubectl-client-side-apply=Update @argocd-controller
  progressDeadlineSeconds: 60 # @kubectl-client-side-apply=Update @argocd-controller
  minReadySeconds: 5 # @kubectl-client-side-apply=Update @argocd-controller
`,
  );
  const line =
    "resolve -f web.yaml --live live.json --apply-with client-side --field-manager kubectl-client-side-apply --choose replicas=leave -o json";
  const { stdout, stderr } = await cli(line, { cwd: root });
  expect(stdout, stderr).not.toBe("");
  const { consequences } = JSON.parse(stdout);
  expect(consequences).toContainEqual(expect.objectContaining({ text: "deletes minReadySeconds (5)" }));
});

describe("fix follows the resolutions", () => {
  const lastApplied = (json: string) =>
    `metadata:\n  annotations:\n    kubectl.kubernetes.io/last-applied-configuration: '${json}' # @kubectl-last-applied\n`;
  const fixAsKubectl = (root: string, flag: string) =>
    cli(`fix ${flag} --write -f web.yaml --live live.json --field-manager kubectl --server-side`, { cwd: root });

  test("--unowned keeps a field that the user has edited too", async () => {
    const liveText = `${lastApplied('{"data":{"a":"x","mode":"old"}}')}data:\n  a: x # @kubectl\n  mode: theirs # @tuner=Update\n`;
    const { root, read, text } = setUp("kind: ConfigMap\ndata:\n  a: x\n  mode: mine\n", liveText);
    const { stdout, stderr } = await fixAsKubectl(root, "--unowned");
    expect(stdout + stderr).toContain("your own edit of it would go too");
    expect(read()).toBe(text);
  });

  test("--keep-live merges a list in which the user has changed another item", async () => {
    const spec = "spec:\n  ports:\n  - port: 80";
    const liveText = `${lastApplied('{"spec":{"externalIPs":["192.0.2.1"]}}')}${spec} # @kubectl\n    protocol: TCP\n  externalIPs: [192.0.2.1, 192.0.2.3] # @kubectl-edit=Update\n`;
    const { root, read } = setUp(`kind: Service\n${spec}\n  externalIPs:\n  - 192.0.2.1\n  - 192.0.2.2\n`, liveText);
    await fixAsKubectl(root, "--keep-live");
    expect(read()).toContain("  - 192.0.2.1\n  - 192.0.2.2\n  - 192.0.2.3\n");
  });

  test("--keep-live does not merge a selector", async () => {
    const spec = "spec:\n  ports:\n  - port: 80";
    const liveText = `${lastApplied('{"spec":{"selector":{"app":"web"}}}')}${spec} # @kubectl\n    protocol: TCP\n  selector: {app: web, zone: a} # @kubectl-edit=Update\n`;
    const { root, read, text } = setUp(
      `kind: Service\n${spec}\n  selector:\n    app: web\n    tier: front\n`,
      liveText,
    );
    await fixAsKubectl(root, "--keep-live");
    expect(read()).toBe(text);
  });
});

test("a take-over starts with the step that keeps the former deployer from deleting the object", async () => {
  const liveJson = JSON.stringify(shop.liveObject("web"))
    .replace("kube-controller-manager", "Terraform")
    .replace('"subresource":"scale",', "");
  const { root } = folderWith({ "web.yaml": shop.manifest, "live.json": liveJson });
  const line = "resolve -f web.yaml --live live.json --field-manager team-cd --server-side --choose replicas=take-over";
  expect((await cli(line, { cwd: root })).stdout).toMatch(/first make it let go.*\n +\d\. To take over from Terraform/);
  const { steps } = JSON.parse((await cli(`${line} -o json`, { cwd: root })).stdout);
  expect(steps).toMatchObject([{ kind: "command", prerequisites: [expect.stringContaining("first make it let go")] }]);
  const questions: string[] = [];
  await cli(line, { cwd: root, ask: async (question) => void questions.push(question) });
  expect(questions).toEqual([expect.stringContaining("Write the patches of the commands to ownership-patches/?")]);
});
