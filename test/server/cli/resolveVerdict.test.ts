/** `resolve` reports success only if the apply succeeds, and its text says what each choice costs. */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { remove, takeTheirs } from "../../support/intentLabels.ts";
import { answering, live, manifest, setUp } from "../../support/resolve.ts";

const successPattern = /Nothing to resolve|will then succeed/;
const configMap = "kind: ConfigMap\ndata:\n  mode: plain\n";

function printLastApplied(value: object, owner = "kubectl-last-applied"): string {
  const annotation = `kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify(value)}' # @${owner}`;
  return `metadata:\n  annotations:\n    ${annotation}\n`;
}

describe("exit code 0", () => {
  test("is given if every object was checked and nothing is contested", async () => {
    const { run, runJson } = setUp(configMap, "data:\n  mode: plain # @ci\n");
    expect(await run("resolve")).toMatchObject({ code: 0, stdout: "Nothing to resolve\n" });
    expect(await runJson("resolve")).toMatchObject({ succeeds: true, resolved: true, notChecked: 0 });
  });

  test.each([
    ["without", "resolve", configMap, "data:\n  mode: plain # @ci\n"],
    ["with", "resolve --yes --choose image=take-theirs", manifest, live],
  ])("is not given %s choices while an object is not checked, unless it is out of scope", async (_, line, ...files) => {
    const { run, runJson, root, text } = setUp(...files);
    const unsaved = "apiVersion: v1\nkind: Service\nmetadata: {name: other}\nspec: {ports: [{port: 80}]}\n";
    writeFileSync(path.join(root, "web.yaml"), `${text}---\n${unsaved}`);
    const { code, stdout } = await run(line);
    expect(stdout).not.toMatch(successPattern);
    expect(stdout).toContain("1 not checked");
    expect(stdout.includes("Nothing is left to choose")).toBe(line.includes("--choose"));
    expect(code).toBe(1);
    expect(await runJson(line)).toMatchObject({ succeeds: false, resolved: false, notChecked: 1 });
    expect(await run(`${line} --out-of-scope Service`)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("1 out of scope"),
    });
  });

  test("comes with a step for a warning that has a cure and is no choice", async () => {
    const { run } = setUp(`${configMap}  mode: plain\n`, "data:\n  mode: plain # @ci\n");
    const stdout = expect.stringMatching(/^Next:\n {2}1\. ConfigMap web: .*"mode" is written again.*remove one\n/);
    expect(await run("resolve")).toMatchObject({ code: 0, stdout });
  });

  test("is not given if the apply has another error", async () => {
    const { code, stdout } = await setUp(`${configMap}immutable: maybe\n`, "data:\n  mode: plain # @ci\n").run(
      "resolve",
    );
    expect(stdout).toBe("No field conflicts, but the apply has 1 error: see kubectl ownership check\n");
    expect(code).toBe(1);
  });

  test("is not given for a conflict whose rule is switched off", async () => {
    const { run, root } = setUp(configMap, "data:\n  mode: fast # @tuner=Update\n");
    writeFileSync(
      path.join(root, ".field-ownership.yaml"),
      'paths:\n- path: web.yaml\n  severities: {apply-conflict: "off"}\n',
    );
    const { code, stdout } = await run("resolve");
    expect(stdout).toMatch(/^The apply of ConfigMap \S+ will fail/);
    expect(code).toBe(1);
  });

  test("is not given while a warning about another manager's field has no choices", async () => {
    const printPort = (port: number) => `  - port: ${port} # .@ci .@ops @ci @ops\n    protocol: TCP\n`;
    const { root, run, runJson } = setUp(
      "kind: Service\nspec:\n  ports: [{port: 443}, {port: 80}]\n",
      `spec:\n  ports:\n${printPort(80)}${printPort(443)}`,
    );
    writeFileSync(
      path.join(root, ".field-ownership.yaml"),
      "paths:\n- path: web.yaml\n  severities: {reorders-list: warning}\n",
    );
    const { code, stdout } = await run("resolve --yes");
    expect(stdout).toMatch(/reorder ports.*\n {2}help: /);
    expect(stdout).not.toMatch(successPattern);
    expect(code).toBe(1);
    expect(await runJson("resolve --yes")).toMatchObject({ resolved: false, leftOut: [{ code: "reorders-list" }] });
  });

  test("is not given if the input ends at the confirmation", async () => {
    const { run, read, text } = setUp(manifest, live);
    expect((await run("resolve", answering("", "t"))).code).toBe(1);
    expect(read()).toBe(text);
  });
});

describe.each(["kubectl-edit", "web-operator"])("a removed item whose value %s has changed", (manager) => {
  const file = `${manifest}        env:\n        - {name: MODE, value: fast}\n`;
  const liveText = `${live.replace(/5 # .*/, "2 # @ci").replace(/app:2 # .*/, "app:1 # @ci")}        env:
        - name: MODE # @ci
          value: fast # @ci
        - name: DEBUG # .@ci @ci
          value: full # @ci
        - name: STAGE # .@ci @ci
          value: canary # @${manager}=Update
`;

  test("has both choices, and --yes takes neither", async () => {
    const { runJson, read, text } = setUp(file, liveText);
    const { fields, leftOut, resolved } = await runJson("resolve --yes --write");
    expect({ leftOut, resolved, text: read() }).toEqual({ leftOut: [], resolved: false, text });
    expect(fields).toMatchObject([{ code: "removes-field", resolutions: { length: 2 } }]);
  });

  test("is deleted by Keep mine, without any step", async () => {
    const { run, read, text } = setUp(file, liveText);
    expect((await run("resolve --write --choose env[STAGE]=keep-mine")).code).toBe(0);
    expect(read()).toBe(text);
  });

  test("is written back by Take theirs, which keeps the user's other removal", async () => {
    const { run, read } = setUp(file, liveText);
    expect((await run("resolve")).stdout).toContain("drops your edit");
    await run("resolve --write --choose env[STAGE]=take-theirs");
    expect(read()).toContain("canary");
    expect(read()).not.toContain("DEBUG");
    expect((await run("resolve")).stdout).toBe("Nothing to resolve\n");
  });
});

describe("a field that has left the file, and that a controller has changed", () => {
  const owner = "kubectl-client-side-apply=Update";
  const lastApplied = printLastApplied({ spec: { replicas: 2, minReadySeconds: 5, paused: false } }, owner);
  const scaled = live.replace("app:2 # @kubectl-set=Update", "app:1 # @ci").replaceAll("@ci", `@${owner}`);
  const file = manifest.replace("  replicas: 2\n", "");
  const resolve = async (liveText: string, flags: string, text = file) => {
    const { root } = setUp(text, lastApplied + liveText);
    const line = `resolve -f web.yaml --live live.json --apply-with client-side --write -o json ${flags}`;
    return JSON.parse((await cli(line, { cwd: root })).stdout);
  };
  const forgetting = (patch: string) => ({ kind: "command", command: expect.stringContaining(patch) });

  test("is left to it by the recommended command", async () => {
    const { fields, leftOut, steps, resolved } = await resolve(scaled, "--yes");
    expect({ leftOut, resolved }).toEqual({ leftOut: [], resolved: true });
    expect(fields).toMatchObject([
      {
        code: "removes-field",
        resolutions: [
          { intent: "leave", recommended: true, dropsEdit: false },
          { intent: "take-theirs", recommended: false },
          { intent: "keep-mine", recommended: false },
        ],
      },
    ]);
    expect(steps).toMatchObject([forgetting('{"spec":{"replicas":null}}')]);
  });

  test("has no recommendation if the controller only shares the removed value", async () => {
    const { fields, steps } = await resolve(scaled.replace("replicas: 5", "replicas: 2"), "--yes");
    expect(fields[0].resolutions[1]).toMatchObject({ intent: "leave", recommended: false, dropsEdit: true });
    expect(steps).toEqual([]);
  });

  test("is still deleted by Keep mine if kubectl must forget another field", async () => {
    const { steps, resolved } = await resolve(
      `${scaled}  minReadySeconds: 9 # @web-operator=Update\n`,
      "--choose replicas=keep-mine --choose minReadySeconds=leave",
      `${file}  minReadySeconds: 5\n`,
    );
    expect(resolved).toBe(true);
    expect(steps).toMatchObject([{ kind: "edit" }, forgetting('{"spec":{"minReadySeconds":null}}')]);
  });
});

describe("a removed value that a controller has changed as a whole field", () => {
  const listIntents = async (file: string, applied: object, liveText: string) => {
    const { root } = setUp(file, printLastApplied(applied, "kubectl-client-side-apply=Update") + liveText);
    const line = "resolve -f web.yaml --live live.json --apply-with client-side -o json";
    const { fields } = JSON.parse((await cli(line, { cwd: root })).stdout);
    expect(fields).toHaveLength(1);
    return fields[0].resolutions.map(({ intent }: { intent: string }) => intent);
  };

  test.each([
    ["a=1\\nb=9\\n", ["take-theirs", "keep-mine"]],
    ["a=8\\nb=9\\n", ["take-theirs", "leave", "keep-mine"]],
  ])("can be left only if no line of the user's stays: %s", async (text, intents) => {
    const applied = { data: { mode: "plain", conf: "a=1\nb=2\n" } };
    const liveText = `data:\n  mode: plain # @kubectl-client-side-apply=Update\n  conf: "${text}" # @web-operator=Update\n`;
    expect(await listIntents(configMap, applied, liveText)).toEqual(intents);
  });

  test.each([
    ["a=1\\nb=9\\n", '{"data":{"size":null}}'],
    ["a=8\\nb=9\\n", '{"data":{"conf":null,"size":null}}'],
  ])("is in a command of check only if no line of the user's stays: %s", async (text, patch) => {
    const applied = { data: { mode: "plain", size: "1", conf: "a=1\nb=2\n" } };
    const liveText = `data:
  mode: plain # @kubectl-client-side-apply=Update
  size: "2" # @web-operator=Update
  conf: "${text}" # @web-operator=Update
`;
    const { root } = setUp(configMap, printLastApplied(applied, "kubectl-client-side-apply=Update") + liveText);
    const { stdout } = await cli("check -f web.yaml --live live.json --apply-with client-side --full-commands", {
      cwd: root,
    });
    expect(stdout.match(/(?<=-p ')[^']+/g)).toEqual([patch]);
  });

  test.each([
    ["{pool: main, zone: east}", ["take-theirs", "keep-mine"]],
    ["{pool: spot, zone: east}", ["take-theirs", "leave", "keep-mine"]],
  ])("can be left only if no key of the user's stays: %s", async (selector, intents) => {
    const applied = { spec: { selector: { pool: "main" } } };
    const ports = "kind: Service\nspec:\n  ports: [{port: 80}]\n";
    const liveText = `spec:\n  ports: [{port: 80, protocol: TCP}]\n  selector: ${selector} # @web-operator=Update\n`;
    expect(await listIntents(ports, applied, liveText)).toEqual(intents);
  });
});

describe("a port that the user has renumbered", () => {
  const printService = (targetPort: number) =>
    `kind: Service\nspec:\n  ports:\n  - {name: http, port: 81, targetPort: ${targetPort}}\n`;
  const printLiveService = (targetPort: number) =>
    `${printLastApplied({ spec: { ports: [{ name: "http", port: 80, targetPort: 90 }] } }, "ci=Update")}spec:
  ports:
  - name: http # .@ci=Update @ci=Update
    port: 80 # @ci=Update
    protocol: TCP # @ci=Update
    targetPort: ${targetPort} # @kubectl-patch=Update
`;
  const inputs = "-f web.yaml --live live.json --apply-with client-side --field-manager ci";

  test.each([
    ["merge", "port: 81, targetPort: 104"],
    ["keep-mine", "port: 81, targetPort: 90"],
    ["take-theirs", "port: 80, targetPort: 104"],
  ])("with a hotfix in it is resolved by %s", async (intent, item) => {
    const { root, read } = setUp(printService(90), printLiveService(104));
    expect((await cli(`check ${inputs} --verbose`, { cwd: root })).stdout).toContain(
      " To keep both changes, copy the live targetPort into the new item\n",
    );
    const { code } = await cli(`resolve --write --choose ports[81/TCP]=${intent} ${inputs}`, { cwd: root });
    expect(code).toBe(0);
    expect(read()).toContain(item);
  });

  test("has no merge if both have changed the same field", async () => {
    const { root } = setUp(printService(91), printLiveService(104));
    const { fields } = JSON.parse((await cli(`resolve -o json ${inputs}`, { cwd: root })).stdout);
    expect(fields).toMatchObject([
      { resolutions: [{ intent: "take-theirs", dropsEdit: true }, { intent: "keep-mine" }] },
    ]);
  });

  test("has no warning if the hotfix was kept before", async () => {
    const { root } = setUp(printService(90), printLiveService(90));
    expect(await cli(`resolve ${inputs}`, { cwd: root })).toMatchObject({ code: 0, stdout: "Nothing to resolve\n" });
  });
});

describe("a renamed item that another manager owns too", () => {
  const file = `${manifest}        env:\n        - {name: LEVEL, value: full}\n`;
  const liveText = `metadata: {name: web, namespace: shop, uid: a1}
${live.replace(/5 # .*/, "2 # @ci").replace(/app:2 # .*/, "app:1 # @ci")}        env:
        - name: DEBUG # .@ci @ci .@tuner @tuner
          value: full # @ci @tuner
`;

  test("has both choices, and no recommendation", async () => {
    const { fields, leftOut } = await setUp(file, liveText).runJson("resolve --yes");
    expect(leftOut).toEqual([]);
    expect(fields).toMatchObject([
      {
        code: "moved-item",
        resolutions: [
          { intent: "take-theirs", recommended: false, dropsEdit: true },
          { intent: "keep-mine", recommended: false, steps: [{ kind: "command" }] },
        ],
      },
    ]);
  });

  test("gets its old name back by Take theirs", async () => {
    const { run, read } = setUp(file, liveText);
    expect((await run("resolve --write --choose env[LEVEL]=take-theirs")).code).toBe(0);
    expect(read()).toContain("{name: DEBUG, value: full}");
    expect((await run("resolve")).stdout).toBe("Nothing to resolve\n");
  });
});

test("Merge carries an item that somebody has added into the renamed container", async () => {
  const { run, read } = setUp(
    manifest.replace("name: app", "name: web"),
    `${live
      .replace(/5 # .*/, "2 # @ci")
      .replace(/app:2 # .*/, "app:1 # @ci")
      .replace("name: app # @ci", "name: app # .@ci @ci")}        env:
        - name: TRACE # .@kubectl-set=Update @kubectl-set=Update
`,
  );
  expect((await run("check --verbose")).stdout).toMatch(/^ {2}! .*without what kubectl set wrote/ms);
  expect((await run("resolve --write --choose containers[web]=merge")).code).toBe(0);
  expect(read()).toMatch(/- name: web.*name: TRACE/s);
});

test("kubectl forgets a map that two choices empty together, so that the apply keeps it", async () => {
  const lastApplied = printLastApplied({ data: { mode: "plain", theme: "light" } }, "kubectl-client-side-apply=Update");
  const { root } = setUp(`${configMap}  theme: light\n`, `${lastApplied}data:\n  mode: fast # @web-operator=Update\n`);
  const choices = "--choose data.mode=leave --choose data.theme=take-theirs";
  const { stdout } = await cli(`resolve -o json ${choices} -f web.yaml --live live.json --apply-with client-side`, {
    cwd: root,
  });
  const { succeeds, steps } = JSON.parse(stdout);
  expect(succeeds).toBe(true);
  expect(steps).toContainEqual(expect.objectContaining({ command: expect.stringContaining('{"data":null}') }));
});

describe("a field that another writer has replaced", () => {
  const settledLive = live.replace(/ {2}replicas.*\n/, "").replace("app:2 # @kubectl-set=Update", "app:1 # @ci");
  const settled = manifest.replace("  replicas: 2\n", "");
  const rolling = `${settled}  strategy:\n    type: RollingUpdate\n    rollingUpdate: {maxSurge: 1}\n`;
  const recreating = `${settledLive}  strategy:\n    type: Recreate # @kubectl-patch=Update\n`;

  test("cannot be left to them while the file has the settings that their value excludes", async () => {
    const { fields, problem } = await setUp(rolling, recreating).runJson("resolve");
    expect(problem).toBeUndefined();
    expect(fields[0].resolutions.map(({ intent }: { intent: string }) => intent)).toEqual(["take-theirs", "keep-mine"]);
  });

  test("fails check if the file has only those settings", async () => {
    const { findings } = await setUp(rolling.replace("    type: RollingUpdate\n", ""), recreating).runJson("check");
    expect(findings).toContainEqual(
      expect.objectContaining({ code: "excluded-field", path: ".spec.strategy.rollingUpdate" }),
    );
  });

  test.each([
    ["type", rolling, recreating, "  strategy:\n    type: Recreate\n", "rollingUpdate"],
    [
      "value",
      `${settled}        env:\n        - name: MODE\n          value: plain\n`,
      `${settledLive}        env:\n        - name: MODE # @ci\n          valueFrom:\n            fieldRef: {apiVersion: v1, fieldPath: spec.nodeName} # @kubectl-edit=Update\n`,
      "fieldPath: spec.nodeName",
      "value: plain",
    ],
    [
      "httpGet",
      `${settled}        livenessProbe:\n          httpGet: {port: 80}\n`,
      `${settledLive}        livenessProbe:\n          tcpSocket:\n            port: 81 # @kubectl-edit=Update\n`,
      "tcpSocket:\n            port: 81",
      "httpGet",
    ],
  ])("%s is taken with all that belongs to it", async (name, file, liveText, added, removed) => {
    const { run, read } = setUp(file, liveText);
    const { code, stderr } = await run(`resolve --choose ${name}=take-theirs --write`);
    expect(code, stderr).toBe(0);
    expect(read()).toContain(added);
    expect(read()).not.toContain(removed);
    expect((await run("check")).code).toBe(0);
  });
});

test("a later patch under the applier's own name is not taken for a leftover", async () => {
  const { root, runJson } = setUp(
    `${configMap}  size: small\n`,
    "data:\n  mode: fast # @ci=Update\n  size: small # @ci\n",
  );
  const liveFile = path.join(root, "live.json");
  const object = JSON.parse(readFileSync(liveFile, "utf8"));
  for (const entry of object.metadata.managedFields)
    entry.time = entry.operation === "Update" ? "2026-11-02T00:00:00Z" : "2026-11-01T00:00:00Z";
  writeFileSync(liveFile, JSON.stringify(object));
  expect((await runJson("check")).findings[0].message).toContain("a later write under the name ci owns data.mode");
  expect(await runJson("resolve --yes")).toMatchObject({ open: 1, steps: [] });
});

describe("what a choice costs", () => {
  test("a later edit that will conflict is in the text, before and after the choice", async () => {
    const { run } = setUp(manifest, live);
    const remark = "your next edit of it will conflict";
    expect((await run("resolve --yes")).stdout).toMatch(new RegExp(`\\[take-theirs\\].*\\n +${remark}`));
    expect((await run("resolve --yes --choose image=take-theirs")).stdout).toMatch(
      new RegExp(`image: ${takeTheirs}\\n +${remark}`),
    );
  });

  test("without a base, no script is told that an edit is safe from a choice that keeps their value", async () => {
    const { fields } = JSON.parse((await setUp(manifest, live).run("resolve -o json")).stdout);
    expect(fields[0]).toMatchObject({
      changedBy: "unknown",
      resolutions: [
        { intent: "leave", dropsEdit: true },
        { intent: "take-theirs", dropsEdit: true },
        { intent: "keep-mine", dropsEdit: false },
      ],
    });
  });

  test.each([
    { remover: "the user", applied: { mode: "plain", debug: "full" }, dropsEdit: true },
    { remover: "nobody", applied: { mode: "plain" }, dropsEdit: false },
  ])("writing back a field that $remover has removed drops an edit: $dropsEdit", async ({ applied, dropsEdit }) => {
    const data = "data:\n  mode: plain # @kubectl\n  debug: full # @kubectl-patch=Update\n";
    const { root } = setUp(configMap, printLastApplied({ data: applied }) + data);
    const { stdout } = await cli("resolve -o json -f web.yaml --live live.json --server-side", { cwd: root });
    expect(JSON.parse(stdout).fields[0].resolutions[0]).toMatchObject({ intent: "take-theirs", dropsEdit });
  });

  describe("an edit of the user's", () => {
    const liveText = printLastApplied({ spec: { replicas: 1 } }) + live;
    const asKubectl = "-f web.yaml --live live.json --field-manager kubectl --server-side";
    const run = (line: string) => {
      const { root, read } = setUp(manifest, liveText.replaceAll("@ci", "@kubectl"));
      return cli(`${line} ${asKubectl}`, { cwd: root }).then((result) => ({ ...result, text: read() }));
    };

    test("is named by each choice that drops it", async () => {
      const { fields } = JSON.parse((await run("resolve -o json")).stdout);
      expect(fields[0].resolutions).toMatchObject([
        { intent: "take-theirs", dropsEdit: true },
        { intent: "leave", dropsEdit: true },
        { intent: "keep-mine", dropsEdit: false },
      ]);
      expect((await run("resolve")).stdout).toMatch(/\[remove\].*\n +drops your edit/);
      expect((await run("resolve --choose replicas=leave")).stdout).toMatch(
        new RegExp(String.raw`${remove} \(a new cluster starts with 1\)\n +drops your edit`),
      );
    });

    test("is kept by fix --unowned, even if an autoscaler sets the field", async () => {
      const { stdout, stderr, text } = await run("fix --unowned --write");
      expect(stdout + stderr).toMatch(/kept replicas .*your own edit of it would go too/);
      expect(text).toContain("replicas: 2");
    });
  });
});

test("that a controller reverts the object is said beside its choices", async () => {
  const owner = "{apiVersion: example.org/v1, kind: Shop, name: main, uid: '1', controller: true}";
  const { run } = setUp(
    configMap,
    `metadata:\n  ownerReferences:\n  - ${owner}\ndata:\n  mode: fast # @tuner=Update\n`,
  );
  const { stdout } = await run("resolve --yes");
  expect(stdout).toContain("Shop main controls this ConfigMap");
  expect(stdout).toContain("help: Change Shop main instead");
});
