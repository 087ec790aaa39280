import { expect, test } from "vitest";
import { renderWithSecretValues } from "../../../../server/desiredState/deployers/flux/secretValues.ts";
import { restoreOwnValues } from "../../../../server/desiredState/render/public.ts";
import { parseJson, printJson } from "../../../../shared/fieldpath/json.ts";

const isApp = { kind: "filter", where: ["name"], values: ["app"], isNegated: false } as const;
const selector = ["containers", { kind: "wildcard" }, isApp, "image"] as const;

function restore(containers: readonly object[]) {
  const { value, lookedUpFields } = restoreOwnValues({
    value: parseJson(JSON.stringify({ containers })).value,
    sources: new Map(),
    overriddenValues: [{ selector, ownValue: "app:own", sentValue: "app:live" }],
  });
  return { ...JSON.parse(printJson(value)), lookedUpFields };
}

test("the user's value is restored after a post-renderer has added a sidecar", () => {
  const sidecar = { name: "proxy", image: "app:live" };
  expect(restore([sidecar, { name: "app", image: "app:live" }])).toEqual({
    containers: [sidecar, { name: "app", image: "app:own" }],
    lookedUpFields: [{ selector, sentJson: '"app:live"' }],
  });
});

test.each([{ name: "app", image: "app:patched" }, { name: "app" }])("a patch wins over the lookup: %j", (container) => {
  expect(restore([container])).toEqual({ containers: [container], lookedUpFields: [] });
});

test("an own value from a HelmRelease's Secret is never restored", async () => {
  const { value } = parseJson('{"kind":"Client","image":"app:live","url":"db://live"}');
  const overriddenValues = [
    { selector: ["image"], ownValue: "app:own", sentValue: "app:live" },
    { selector: ["url"], ownValue: "db://planted-password", sentValue: "db://live" },
  ];
  const renderChart = async () => ({
    release: { name: "web", namespace: "shop" },
    rendering: { objects: [{ value, sources: new Map(), overriddenValues }] },
  });
  const values = { sources: [], sourcesWithoutSecrets: [], secretValues: ["planted-password"] };
  const { rendering } = await renderWithSecretValues({ values: [] } as never, values, { renderChart } as never);
  expect(rendering.objects.map((object) => printJson(restoreOwnValues(object).value))).toEqual([
    '{"image":"app:own","kind":"Client","url":"db://live"}',
  ]);
});
