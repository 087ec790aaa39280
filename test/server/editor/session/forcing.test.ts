/** The command that forces an apply names the file, so it is given only if that file is all that is applied. */

import { expect, test } from "vitest";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import { liveCluster } from "../../../support/cluster.ts";
import { findApplyLine } from "../../../support/menu.ts";
import { startSession } from "../../../support/session.ts";
import { now, objectOf } from "../../../support/snapshots.ts";

const text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\ndata: {a: ours}\n";
const records =
  '[{manager: ops, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:a": {}}}}]';
const live = objectOf(text.replace("ours", "theirs").replace("shop}", `shop, managedFields: ${records}}`));

async function commandFor(saved: Readonly<Record<string, string>>, opened = text): Promise<string | undefined> {
  const kind = (apiVersion: string, name: string) => {
    const known = findBundledKind(apiVersion, name);
    return known && { ...known, resource: name, verbs: ["get"] };
  };
  const { cluster } = liveCluster(({ name }) => (name === "web" ? live : undefined), kind, now);
  const { session, open, root } = startSession(saved, {
    settings: { apply: { manager: "ci" } },
    cluster,
    debounceMs: 0,
    now: () => now,
  });
  try {
    open("web.yaml", opened);
    session.setVisible(["web.yaml"]);
    await session.waitForLiveReads("web.yaml");
    const [finding] = await session.getDiagnostics("web.yaml");
    const line = finding && (await findApplyLine(session, "web.yaml", finding));
    return line?.startsWith("kubectl ") ? line.replace(root, "").replace(/'?[\\/]web\.yaml'?/, "/web.yaml") : undefined;
  } finally {
    session.dispose();
  }
}

test.each([
  ["saved", { "web.yaml": text }, "-f /web.yaml --context="],
  ["typed, which the review saves", { "web.yaml": text.replace("ours", "older") }, "-f /web.yaml --context="],
  [
    "input of a kustomization that only lists it",
    { "web.yaml": text, "kustomization.yaml": "resources: [web.yaml]\n" },
    undefined,
  ],
  [
    "input of a kustomization that changes it",
    { "web.yaml": text, "kustomization.yaml": "namePrefix: a-\nresources: [web.yaml]\n" },
    undefined,
  ],
])("whether and how force is offered depends on the file, which is %s", async (_, files, words) => {
  const copied = await commandFor(files);
  if (words === undefined) expect(copied).toBeUndefined();
  else expect(copied).toContain(words);
});

test("no force command if another document of the file does not parse", async () => {
  const second = `---\n${text.replace("name: web", "name: other")}`;
  expect(await commandFor({ "web.yaml": text + second }, text + second)).toContain("-f /web.yaml");
  const broken = text + second.replace("ours", "[ours");
  expect(await commandFor({ "web.yaml": broken }, broken)).toBeUndefined();
});
