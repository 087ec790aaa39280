import { expect, test } from "vitest";
import { startSession } from "../../../support/session.ts";

const object = (name: string, more = ""): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop${more}}\ndata: {x: a}\n`;
const records =
  ", managedFields: [{manager: x, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {'f:data': {'f:x': {}}}}]";

test("the log says once why an object is not checked", async () => {
  const lines: string[] = [];
  const log = (level: string, text: string): unknown => lines.push(`${level}: ${text}`);
  const { session, root, open } = startSession({ "live/a.yaml": object("a", records) }, { log });
  open("a.yaml", object("a"));
  await session.getDiagnostics("a.yaml");
  session.change("a.yaml", `${object("a")}# edited\n`, 2);
  await session.getDiagnostics("a.yaml");
  expect(lines).toEqual([
    `info: ${root}/a.yaml: ConfigMap shop/a is not checked: the tool that applies this file is not known`,
  ]);
  session.dispose();
});
