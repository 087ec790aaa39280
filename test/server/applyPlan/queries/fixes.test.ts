/** Fix all for whole files, through the session. */
import { afterEach, expect, test } from "vitest";
import type { Session } from "../../../../server/editor/session/model.ts";
import { applied } from "../../../support/check.ts";
import { editsOf } from "../../../support/menu.ts";
import { startSession } from "../../../support/session.ts";

const open: Session[] = [];
afterEach(() => {
  for (const session of open.splice(0)) session.dispose();
});

function sessionWith(text: string): Session {
  const { session, open: show } = startSession({}, { settings: { apply: { manager: "ci" } } });
  open.push(session);
  show("a.yaml", text);
  return session;
}

const generated = `apiVersion: batch/v1
kind: Job
metadata: {generateName: job-}
spec:
  backoffLimit: "3"
  template:
    spec:
      containers:
        - {name: a, image: a}
      restartPolicy: Never
`;

test("an object with generateName gets schema fixes", async () => {
  const session = sessionWith(generated);
  const at = generated.indexOf("backoffLimit");
  const [fix] = await session.fixesAt("a.yaml", { start: at, end: at });
  expect(applied(generated, editsOf(fix))).toBe(generated.replace('"3"', "3"));
  expect(editsOf(await session.getFixAll("a.yaml", true))).toEqual(editsOf(fix));
});

const configMap = (name: string, data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\ndata:\n${data}`;

test("fix all edits each affected document and leaves the others unchanged", async () => {
  const odd = "  a: 1 # first\n  b: yes\n  c: ours\n";
  const plain = "  a: ours # first\n  b: ours\n";
  const text = [configMap("one", odd), configMap("two", plain), configMap("three", odd)].join("---\n");
  const all = await sessionWith(text).getFixAll("a.yaml", true);
  expect(all?.title).toBe("Fix all that is safe (4 findings)");
  expect(applied(text, editsOf(all))).toBe(text.replaceAll("a: 1", 'a: "1"').replaceAll("b: yes", 'b: "yes"'));
});

test("fix all on save covers edits that are still debounced", async () => {
  const { session, open: show } = startSession(
    {},
    { settings: { apply: { manager: "ci" } }, keepsFresh: true, debounceMs: 60_000 },
  );
  open.push(session);
  const text = configMap("one", "  a: ours\n");
  show("a.yaml", text);
  await session.getDiagnostics("a.yaml");
  const typed = `${text}  b: yes\n`;
  session.change("a.yaml", typed, 2);
  expect(await session.getDiagnostics("a.yaml")).toEqual([]);
  expect(applied(typed, editsOf(await session.getFixAll("a.yaml", false)))).toBe(typed.replace("yes", '"yes"'));
});

test("no fix all for a broken file or one without findings", async () => {
  expect(await sessionWith("apiVersion: v1\nkind: [").getFixAll("a.yaml", true)).toBeUndefined();
  expect(await sessionWith(configMap("one", "  a: ours\n")).getFixAll("a.yaml", true)).toBeUndefined();
  expect(await sessionWith("").getFixAll("b.yaml", true)).toBeUndefined();
});
