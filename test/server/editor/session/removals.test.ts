/**
 * A field that the manager owns and the file lacks is reported, conditionally where the manager may send more than the
 * file.
 */
import { expect, test } from "vitest";
import type { Session } from "../../../../server/editor/session/model.ts";
import { editsOf } from "../../../support/menu.ts";
import { startSession } from "../../../support/session.ts";

const keys = ["a", "b", "c", "d", "e"];
const configMap = (...data: readonly string[]): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: shop\ndata:\n${data.map((key) => `  ${key}: x\n`).join("")}`;
const live = JSON.stringify({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: {
    name: "web",
    namespace: "shop",
    managedFields: [
      {
        manager: "team-cd",
        operation: "Apply",
        apiVersion: "v1",
        fieldsType: "FieldsV1",
        fieldsV1: { "f:data": Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) },
      },
    ],
  },
  data: Object.fromEntries(keys.map((key) => [key, "x"])),
});
const whole = configMap(...keys);
const dropped = configMap("a", "b", "c", "d");
const definite = expect.stringMatching(/^Apply will delete data\.e/);

function start(text: string, files: Readonly<Record<string, string>> = {}): Session {
  const { session, open } = startSession({ "live/web.json": live, ...files });
  open("web.yaml", text);
  return session;
}

const messagesOf = async (session: Session): Promise<readonly string[]> =>
  (await session.getDiagnostics("web.yaml")).map(({ message }) => message);

test("a file that kubectl applies is the complete object", async () => {
  expect(await messagesOf(start(dropped, { "live/web.json": live.replace("team-cd", "kubectl") }))).toEqual([definite]);
});

test("another manager gets one conditional note for all fields", async () => {
  expect(await messagesOf(start(configMap("a", "b", "c")))).toEqual([
    expect.stringMatching(/^If this file is all that team-cd applies, the apply deletes .*\bd\b.*\be\b/),
  ]);
});

test("the note's fixes record either answer", async () => {
  const fixes = await start(dropped).fixesAt("web.yaml", { start: 0, end: dropped.length });
  const results = await Promise.all(
    fixes.map(editsOf).map((edits) => messagesOf(start(`${edits[0]?.newText}${dropped}`))),
  );
  expect(results).toEqual([[], [definite]]);
});

test("a field removed while the file is open is a definite removal", async () => {
  const session = start(whole);
  session.change("web.yaml", dropped, 2);
  expect(await messagesOf(session)).toEqual([definite]);
});

test.each([
  ["manager: team-cd", [definite]],
  ["manager: team-cd, partial: true", []],
  ["partial: true", []],
  ["partial: false", [definite]],
])(".field-ownership.yaml decides whether removals are checked: %s", async (rule, messages) => {
  const session = start(dropped, { ".field-ownership.yaml": `paths:\n- {path: '**', ${rule}}\n` });
  expect(await messagesOf(session)).toEqual(messages);
  const hover = await session.hoverAt("web.yaml", dropped.indexOf("ConfigMap"));
  expect(hover?.markdown.includes("removals are not checked")).toBe(messages.length === 0);
});

test("a manager that a comment names applies the complete object, unless it is configured otherwise", async () => {
  const named = `# field-manager: team-cd\n${dropped}`;
  expect(await messagesOf(start(named))).toEqual([definite]);
  expect(
    await messagesOf(start(named, { ".field-ownership.yaml": "paths:\n- {path: '**', partial: true}\n" })),
  ).toEqual([]);
});
