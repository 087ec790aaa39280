import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { rules } from "../../../../server/checks/rules/rules.ts";
import { unitRules } from "../../../../server/checks/rules/unitRules.ts";
import { knownApplyErrors, parseApplyFailures } from "../../../../server/repositoryPlan/explain/parseErrors.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { liveObject, manifest } from "../../../support/shop.ts";
import { overlayFiles } from "../../../support/workspace.ts";

const data = path.join(import.meta.dirname, "../../../data");
const conflict =
  'error: Apply failed with 1 conflict: conflict with "kube-controller-manager" with subresource "scale" using apps/v1: .spec.replicas';

test("every known error format is explained, also with a CI log's timestamps, colours and line endings", async () => {
  const shapes = readFileSync(path.join(data, "applyErrors.txt"), "utf8").split(/^### /m).slice(1);
  expect(shapes).toHaveLength(105);
  const explained: string[] = [];
  for (const [title, ...lines] of shapes.map((shape) => shape.split("\n"))) {
    const { code, stdout } = await cli("explain", { stdin: lines.join("\n") });
    expect(code, title).toBe(0);
    const logged = lines.map((line) => `2026-01-05T09:00:00.1234567Z \u001b[31m${line}\u001b[0m\r\n`).join("");
    expect((await cli("explain", { stdin: logged })).stdout, title).toBe(stdout);
    explained.push(`### ${title}\n${stdout}`);
  }
  await expect(explained.join("\n")).toMatchFileSnapshot(path.join(data, "applyErrorsExplained.txt"));
});

test("an error that names no object is matched by manager and path", async () => {
  const other = JSON.stringify(liveObject("api")).replace("kube-controller-manager", "ops");
  const { root: cwd } = folderWith({
    ...overlayFiles,
    "apps/api.yaml": manifest.replace("name: web", "name: api"),
    "live/api.json": other,
  });
  const { stdout } = await cli("explain -f prod -f apps --live live", { cwd, stdin: conflict });
  expect(stdout.split("\n")).toEqual([
    '.spec.replicas is owned by the HPA (field manager "kube-controller-manager")',
    `  at ${path.join("base", "web.yaml")}:7 (Deployment shop/web)`,
    "  help: Remove the line to keep 5",
    "",
  ]);
  expect((await cli("explain -f apps --live live/web.json", { cwd, stdin: conflict })).stdout).toMatch(
    /possibly at .*api\.yaml:7/,
  );
});

test("every rule that predicts a failure has a real error text that leads to it", () => {
  const texts = readFileSync(path.join(data, "applyErrors.txt"), "utf8").split(/^### /m);
  const errors = texts
    .flatMap((text) => (text.startsWith("REAL") ? parseApplyFailures(text) : []))
    .flatMap((failure) => failure.errors);
  const explainedCodes = errors.flatMap(({ cause }) =>
    "manager" in cause ? ["apply-conflict", "self-conflict"] : (cause.ruleCodes ?? []),
  );
  const failureRules = [...rules, ...unitRules].filter(
    ({ code, severity }) => severity === "error" || code.startsWith("pod-"),
  );
  // Flux's error for an ignore rule has a pattern, but no recorded text.
  expect(failureRules.map(({ code }) => code).filter((code) => !explainedCodes.includes(code))).toEqual([
    "ignored-field",
  ]);
  expect(knownApplyErrors.flatMap(({ ruleCodes = [] }) => ruleCodes)).toContain("ignored-field");
});

const settings = (name: string, data: string): string =>
  `# field-manager: ci\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\ndata: ${data}\n`;

/** Three ConfigMaps that conflict on `a`. The first also conflicts on `b`. */
function createConflictingObjects(): string {
  const managedFields = [
    {
      manager: "ops",
      operation: "Apply",
      apiVersion: "v1",
      fieldsType: "FieldsV1",
      fieldsV1: { "f:data": { "f:a": {}, "f:b": {} } },
    },
  ];
  const files = ["first", "second", "third"].flatMap((name) => [
    [`apps/${name}.yaml`, settings(name, name === "first" ? "{a: file, b: file}" : "{a: file, b: live}")],
    [
      `live/${name}.json`,
      JSON.stringify({
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name, namespace: "shop", managedFields },
        data: { a: "live", b: "live" },
      }),
    ],
  ]);
  return folderWith(Object.fromEntries(files)).root;
}

const oneConflict = 'Apply failed with 1 conflict: conflict with "ops": .data.a\n';
const twoConflicts = 'Apply failed with 2 conflicts: conflicts with "ops":\n- .data.a\n- .data.b\n';

test.each([
  ["one object has all the conflicts", twoConflicts, ["at first", "at first"]],
  ["two objects have exactly this conflict", oneConflict, ["possibly at second", "possibly at third"]],
  ["every object failed", twoConflicts + oneConflict + oneConflict, ["at first", "at first", "at second", "at third"]],
  ["no object has all the conflicts", twoConflicts.replace(".data.a", ".data.c"), ["possibly at first"]],
])("the conflicts of one error are matched together: %s", async (_, stdin, expected) => {
  const { stdout } = await cli("explain -f apps --live live", { cwd: createConflictingObjects(), stdin });
  expect([...stdout.matchAll(/^ {2}(.*at) apps.(\w+)/gm)].map(([, word, name]) => `${word} ${name}`)).toEqual(expected);
});

test("an error about a field that only the live object has leads to the field that excludes it", async () => {
  const live = liveObject("web", 3) as { spec: object };
  const strategy = { type: "RollingUpdate", rollingUpdate: { maxSurge: "25%", maxUnavailable: "25%" } };
  const { root: cwd } = folderWith({
    "web.yaml": manifest.replace("  replicas: 3\n", "  replicas: 3\n  strategy:\n    type: Recreate\n"),
    "live/web.json": JSON.stringify({ ...live, spec: { ...live.spec, strategy } }),
  });
  const stdin =
    "The Deployment \"web\" is invalid: spec.strategy.rollingUpdate: Forbidden: may not be specified when strategy `type` is 'Recreate'";
  const { stdout } = await cli("explain -f web.yaml --live live", { cwd, stdin });
  expect(stdout).toMatch(
    /cannot be combined with another field\n {2}at web\.yaml:9 .*\n {2}help: To keep your value, patch the live object once.* run `kubectl patch/,
  );
});

test("values that an error quotes are not repeated, and names stay text", async () => {
  const stdin = `The Secret "s" is invalid: data[token]: Invalid value: "planted": bad\nconflict with "a\u202e\u0007": .data.x`;
  const { stdout } = await cli("explain", { stdin });
  expect(stdout).toContain("Secret s: .data[token] failed");
  expect(stdout).toContain('"a\ufffd\ufffd"');
  expect(stdout).not.toContain("planted");
});

test.each(["", "connection refused", 'conflict with "'.repeat(50_000), "\\".repeat(500_000)])(
  "other text gets a plain message: %#",
  async (stdin) => {
    expect(await cli("explain", { stdin })).toEqual({
      code: 1,
      stdout: "",
      stderr: expect.stringMatching(/^No apply error was recognized/),
    });
  },
);
