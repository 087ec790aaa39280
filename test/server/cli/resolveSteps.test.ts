/** What `resolve` leaves to do follows from the files and the cluster, and its advice from what comes next. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { manifest, printLive, setUp } from "../../support/resolve.ts";

/** `times` has the hour of each manager's last write. */
function setUpLive(text: string, liveText: string, times: Readonly<Record<string, number>> = {}) {
  const workspace = setUp(text, liveText);
  const object = JSON.parse(printLive(text, liveText));
  Object.assign(object.metadata, { uid: "a1", resourceVersion: "7" });
  for (const entry of object.metadata.managedFields) entry.time = `2026-01-10T0${times[entry.manager] ?? 1}:00:00Z`;
  writeFileSync(path.join(workspace.root, "live.json"), JSON.stringify(object));
  return workspace;
}

const settings = "kind: ConfigMap\ndata:\n  name: web\n  level: debug\n  mode: slow\n";
const printSettings = (level: string, mode: string, more = ""): string =>
  `data:\n  name: web # @ci\n  level: ${level}\n  mode: ${mode}\n${more}`;
const hotfix = "debug # @kubectl-patch=Update";

describe("a hotfix that the file has", () => {
  test.each([
    ["before the apply", hotfix],
    ["after the apply", `${hotfix} @ci`],
  ])("leaves a step %s, although nothing conflicts", async (_, level) => {
    const { code, stdout } = await setUpLive(settings, printSettings(level, "slow # @ci")).run("resolve");
    expect(stdout).toMatch(/1\. To make 1 kept field yours again \(ConfigMap web\), run.*: kubectl patch/);
    expect(code).toBe(0);
  });

  test("leaves no step if a program shares it", async () => {
    const { stdout } = await setUpLive(settings, printSettings("debug # @tuner=Update", "slow # @ci")).run("resolve");
    expect(stdout).toContain("Nothing to resolve");
  });

  test("is freed beside Keep mine for another field", async () => {
    const { runJson } = setUpLive(settings, printSettings(hotfix, "fast # @kubectl-edit=Update"));
    expect((await runJson("resolve --choose mode=keep-mine")).steps).toMatchObject([
      { kind: "command", isOptional: true },
      { kind: "option" },
    ]);
  });

  test("is freed by the same patch that removes an addition", async () => {
    const { run } = setUpLive(settings, printSettings(hotfix, "slow # @ci", "  extra: a # @kubectl-patch=Update\n"));
    const { stdout } = await run("resolve --choose extra=keep-mine --write");
    expect(stdout).toMatch(/1\. To make 1 kept field yours again and remove .*\n {2}2\. Apply as usual\n/);
  });
});

describe("additions of one manager", () => {
  /** `kubectl set` has added these lines to the container. */
  function setUpAdded(lines: string) {
    const text = manifest.replace(" # pinned", "");
    const ownedBy = (owner: string, yaml: string): string => yaml.replace(/[^:\n]$/gm, `$& # @${owner}`);
    const added = ownedBy("kubectl-set=Update", lines.replace(/^(?=.)/gm, "        "));
    return setUpLive(text, ownedBy("ci", text.replace("kind: Deployment\n", "")) + added, { "kubectl-set": 2 });
  }

  test("get a choice for each variable", async () => {
    const { run, read } = setUpAdded("env:\n- name: DEBUG\n  value: a\n- name: LEVEL\n  value: b\n");
    const line = "resolve --choose env[DEBUG]=keep-mine --choose env[LEVEL]=take-theirs --write";
    const { stdout, stderr } = await run(line);
    expect(stdout, stderr).toContain("env[DEBUG]: Keep mine");
    expect(read()).toContain("LEVEL");
    expect(read()).not.toContain("DEBUG");
  });

  test("that share a choice refuse two different ones", async () => {
    const { run, read, text } = setUpAdded("workingDir: /srv\ntty: true\n");
    const { code, stderr } = await run("resolve --choose tty=keep-mine --choose workingDir=take-theirs --write");
    expect(stderr).toContain("take one choice together");
    expect([code, read()]).toEqual([2, text]);
  });
});

describe("a harmless force that would leave the next edit to conflict", () => {
  /** `creator` has made the object from the file, with `more` lines for its container. */
  function setUpCreated(creator: string, more: string) {
    const text = `${manifest}        env:\n        - name: POD\n          valueFrom:\n            fieldRef: {fieldPath: metadata.name}\n`;
    const created = text
      .replace("kind: Deployment\n", "")
      .replace(" # pinned", "")
      .replace("name}", "name, apiVersion: v1}");
    return setUpLive(text, (created + more).replace(/[^:\n]$/gm, `$& # @${creator}=Update`));
  }

  test("gives way to the take-over", async () => {
    const { fields } = await setUpCreated("kubectl-create", "").runJson("resolve --yes");
    expect(fields).toMatchObject([{ chosen: "take-over" }]);
  });

  test("is not made unasked beside an anonymous entry, which cannot be taken over before the first apply", async () => {
    const [field] = (await setUpCreated("before-first-apply", "").runJson("resolve --yes")).fields;
    expect(field.chosen).toBeNull();
  });

  test("is not made unasked if the take-over would delete a field", async () => {
    const { fields } = await setUpCreated("kubectl-create", "        workingDir: /srv\n").runJson("resolve --yes");
    expect(fields).toContainEqual(expect.objectContaining({ code: "apply-conflict", chosen: null }));
  });
});

test.each([
  ["no warning if another manager has replaced its value", "bmV3", false],
  ["a warning if the user's own value stays", "b2xk", true],
])("the removal of a Secret's key gets %s", async (_, value, isWarning) => {
  const applied = '{"kind":"Secret","data":{"user":"d2Vi","password":"b2xk"}}';
  const { root } = setUpLive(
    "kind: Secret\ndata:\n  user: d2Vi\n",
    `metadata:\n  annotations:\n    kubectl.kubernetes.io/last-applied-configuration: '${applied}' # @kubectl-last-applied\ndata:\n  user: d2Vi # @kubectl\n  password: ${value} # @kubectl-patch=Update\n`,
  );
  const line = "check -f web.yaml --live live.json --field-manager kubectl --server-side --fail-on warning";
  expect((await cli(line, { cwd: root })).code).toBe(isWarning ? 1 : 0);
});

describe("another deployer", () => {
  const live = "data:\n  name: web # @ci @helm\n  level: info # @helm\n  mode: slow # @ci @helm\n";
  const listIntents = async (hour: number): Promise<readonly string[]> => {
    const { fields } = await setUpLive(settings, live, { ci: 2, helm: hour }).runJson("resolve");
    return fields[0].resolutions.map(({ intent }: { intent: string }) => intent);
  };

  test("is taken over only if it has not written since the last apply", async () => {
    expect(await listIntents(1)).toContain("take-over");
    expect(await listIntents(3)).not.toContain("take-over");
  });

  test("is not retired by name after such a write", async () => {
    const { stdout } = await setUpLive(settings, live, { ci: 2, helm: 3 }).run("migrate --retire helm");
    expect(stdout).toContain("has written since your last apply");
  });
});
