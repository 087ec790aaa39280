/** What `blame` and the hover say of a writer that managedFields do not name. */

import { describe, expect, test } from "vitest";
import { buildHover } from "../../../../server/checks/hovers/hover.ts";
import { cli } from "../../../support/cli.ts";
import { readFixture } from "../../../support/fixture.ts";
import { folderWith } from "../../../support/folder.ts";
import { printLive } from "../../../support/resolve.ts";

const manifest = "kind: Deployment\nspec:\n  replicas: 2\n";

async function blame(live: string): Promise<string> {
  const { root } = folderWith({ "live.json": printLive(manifest, live) });
  return (await cli("blame deployment/web --live live.json", { cwd: root })).stdout;
}

function hover(live: string): string {
  const text = `//- manifest\n${manifest.replace("replicas", "rep$0licas")}//- live\n${live}`;
  const { snapshots, cursor = 0 } = readFixture(text);
  return snapshots.map((snapshot) => buildHover(snapshot, cursor, [], snapshot)?.markdown).join();
}

describe('an operator whose field manager is "manager"', () => {
  const toLive = (label: string, labelOwner = "manager"): string => `metadata:
  labels:
    app.kubernetes.io/managed-by: ${label} # @${labelOwner}=Update
spec:
  replicas: 3 # @manager=Update
`;

  test("is named by the label that it wrote", async () => {
    expect(await blame(toLive("hostkit"))).toMatch(/operator "hostkit": manager.*may undo.*operator's own resource/s);
    expect(hover(toLive("hostkit"))).toContain("hostkit");
  });

  test.each([
    ["somebody else's label", toLive("hostkit", "kubectl-label")],
    ["the name of its rendering tool", toLive("kustomize")],
    ["a text that is no label's value", toLive('"[a](b)"')],
  ])("is not named by %s", async (_, live) => expect(await blame(live)).toContain('- the operator "manager"'));
});

test("unowned replicas are what a scale to 0 leaves, and only then", async () => {
  const toLive = (replicas: number): string => `spec:\n  replicas: ${replicas}\n  paused: true # @ci\n`;
  expect(await blame(toLive(0))).toMatch(/audit log.*replicas: 0 +# scaled to 0/s);
  expect(await blame(toLive(0))).not.toContain("admission");
  expect(hover(toLive(0))).toContain("audit log");
  expect(await blame(toLive(3))).toMatch(/admission.*replicas: 3 +# not recorded/s);
});
