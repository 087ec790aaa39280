import { expect, test } from "vitest";
import { startSession } from "../../../support/session.ts";

const manifest = `# field-manager: ci
apiVersion: v1
kind: Secret
metadata: {name: login, namespace: shop}
stringData:
  user: admin
  token: planted
  region: north
`;

const createEntry = (manager: string, operation: string, fieldsV1: object): object => ({
  manager,
  operation,
  apiVersion: "v1",
  fieldsType: "FieldsV1",
  fieldsV1,
});

const liveSecret = {
  apiVersion: "v1",
  kind: "Secret",
  metadata: {
    name: "login",
    namespace: "shop",
    managedFields: [
      createEntry("ci", "Apply", { "f:stringData": { "f:user": {} } }),
      createEntry("rotator", "Update", { "f:data": { "f:token": {} } }),
    ],
  },
  data: { user: btoa("admin"), token: btoa("rotated") },
};

test.each([
  ["user", /^\*\*Set by this file\*\* {2}\nci \(Apply\)/],
  ["token", /^(last write .* · )?live\/login.json$/],
  ["region", /^\*\*Not in the cluster yet\*\*$/],
])("the hover on the stringData key %s describes the key of data that stores it", async (key, expected) => {
  const { session, open } = startSession(
    { "live/login.json": JSON.stringify(liveSecret) },
    { settings: { live: { files: ["live/*"] } } },
  );
  open("login.yaml", manifest);
  await session.waitForLiveReads("login.yaml");
  const markdown = (await session.hoverAt("login.yaml", manifest.indexOf(`${key}:`)))?.markdown;
  expect(markdown).toMatch(expected);
  expect(markdown).not.toMatch(/admin|planted|rotated/);
});
