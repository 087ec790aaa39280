/** The note that says where the manual is installed. */
import { expect, test } from "vitest";
import { cli } from "../../../support/cli.ts";
import { setUp } from "../../../support/resolve.ts";

async function readNotes(liveText: string, terminal: boolean): Promise<string> {
  const { root } = setUp("kind: ConfigMap\ndata:\n  a: x\n", liveText);
  const line = "check -f web.yaml --live live.json --server-side";
  return (await cli(line, { cwd: root, terminal, docsFolder: "/opt/ownership/docs" })).stderr;
}

const staying = "data:\n  a: x # @kubectl\n  b: z # @kubectl @tuner\n";

test("a terminal is told where to find the guide that a finding names", async () =>
  expect(await readNotes(staying, true)).toContain("note: the manual is in /opt/ownership/docs\n"));

test("a log gets the same note", async () => expect(await readNotes(staying, false)).toContain("the manual is in"));

test("there is no note without a guide", async () =>
  expect(await readNotes("data:\n  a: x # @kubectl\n", true)).not.toContain("the manual is in"));
