/** Under each choice, `resolve` lists only what that choice causes. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { cli } from "../../support/cli.ts";
import { live, manifest, setUp } from "../../support/resolve.ts";

/** Each choice that is listed with a restart. */
function listRestarting(stdout: string): readonly string[] {
  const choices = stdout.matchAll(/^ {2}\[([a-z-]+)\].*\n((?: {6}.*\n)*)/gm);
  return [...choices].flatMap(([, intent = "", remarks]) => (remarks?.includes("restarts the pods") ? intent : []));
}

test("leaving one of two fields is not blamed for the other's change, although it runs a command", async () => {
  const printRequests = (size: number, owner = ""): string =>
    `        resources:\n          requests:\n            cpu: ${size}m${owner}\n            memory: ${size}Mi${owner}\n`;
  const written = manifest + printRequests(100);
  const record = `kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify(parse(written))}' # @ci`;
  const applied = `metadata:\n  annotations:\n    ${record}\n${live}`
    .replace("replicas: 5", "replicas: 2")
    .replace("app:2", "app:1")
    .replaceAll(/# @.*/g, "# @kubectl-client-side-apply=Update");
  const { root } = setUp(written, applied + printRequests(150, " # @sizer=Update"));
  const { stdout } = await cli("resolve -f web.yaml --live live.json", { cwd: root });
  expect(stdout).toMatch(/\[remove\].*run a command/);
  expect(stdout).not.toMatch(/^ {6}.*changes /m);
  expect(listRestarting(stdout)).toEqual(["keep-mine", "keep-mine"]);
});

test("force restarts the pods only under the field that is in their template", async () => {
  const { stdout } = await setUp(manifest, live).run("resolve");
  const [, ...fields] = stdout.split(/^Deployment /m);
  expect(fields.map(listRestarting)).toEqual([[], ["keep-mine"]]);
});

test("a restart for an edit of another field is under no choice", async () => {
  const { stdout } = await setUp(manifest, live.replace("@kubectl-set=Update", "@ci")).run("resolve");
  expect(stdout).toContain("[keep-mine]");
  expect(listRestarting(stdout)).toEqual([]);
});

test("on a narrow terminal, the choices break between words", async () => {
  const { root } = setUp(manifest, live);
  const listChoiceLines = async (columns?: number) => {
    const { stdout } = await cli("resolve -f web.yaml --live live.json", { cwd: root, columns });
    return /^ {2}\[keep-mine\].*?(?=^ {2}Choose with)/ms.exec(stdout)?.[0].split("\n") ?? [];
  };
  const [wide, narrow] = [await listChoiceLines(), await listChoiceLines(40)];
  expect(narrow.length).toBeGreaterThan(wide.length);
  expect(narrow.filter((line) => line.length > 40)).toEqual([]);
  expect(narrow.join(" ").split(/ +/)).toEqual(wide.join(" ").split(/ +/));
});
