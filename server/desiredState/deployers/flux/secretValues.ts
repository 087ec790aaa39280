/**
 * Renders a HelmRelease with the values of a Secret. Invariant: outside a Secret, the rendering shows no text
 * of those values that the release does not also show without them.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import { asMap, listScalarTexts, type Value, valueAt, withEntry } from "../../../../shared/fieldpath/value.ts";
import { createCopyDetector } from "../../../../shared/masking/privateInputs.ts";
import { createStoredValueMask } from "../../../../shared/masking/storedValues.ts";
import { hashWithProcessKey } from "../../../io/files/processDigest.ts";
import { unknownValuePlaceholder } from "../../render/helm/values.ts";
import type { RenderedObject, Rendering } from "../../render/model.ts";
import { ignoreRefusal } from "../../render/refusals.ts";
import type { ReleaseRequest } from "../applyUnit.ts";
import type { RenderingWithRelease, UnitWorkspace } from "../discovery.ts";
import type { ReleaseValues } from "./releaseValues.ts";

type RenderedRelease = Required<RenderingWithRelease>;
type Mask = ReturnType<typeof createStoredValueMask>;

/**
 * `request.values` come before the release's own values. If Helm has a complaint about the Secret's values, which may
 * quote them, the release is rendered as if they were unknown.
 */
export async function renderWithSecretValues(
  request: ReleaseRequest,
  { sources, sourcesWithoutSecrets, secretValues }: ReleaseValues,
  workspace: UnitWorkspace,
): Promise<RenderedRelease> {
  const render = (values: ReleaseRequest["values"]): Promise<RenderedRelease> =>
    workspace.renderChart({ ...request, values: [...request.values, ...values] });
  const renderedWithout = render(sourcesWithoutSecrets);
  if (secretValues.length === 0) return renderedWithout;
  const plain = await ignoreRefusal(renderedWithout);
  // This render comes last, so that the workspace records the release with all its values.
  const full = await ignoreRefusal(render(sources));
  if (full === undefined || full.rendering.errors !== undefined) return renderedWithout;

  const { release, rendering } = full;
  const names = rendering.objects.flatMap(({ value }) =>
    ["apiVersion", "kind"].map((key) => valueAt(value, key) ?? ""),
  );
  const publicObjects = (plain?.rendering.objects ?? []).map(({ value }) => value);
  const mask = createStoredValueMask(
    secretValues,
    [...publicObjects, [release.name, release.namespace, ...names]],
    unknownValuePlaceholder,
  );
  const messages = (rendering.leftOut ?? []).map(({ message }) => message);
  const idleHookNames = (rendering.idleHooks ?? []).map(({ key }) => key.name);
  const knownMessages = new Set(plain?.rendering.leftOut?.map(({ message }) => message));
  const newTexts = [...messages.filter((message) => !knownMessages.has(message)), ...idleHookNames];
  if (mask(newTexts).hiddenPointers.length > 0) return renderedWithout;
  const digest = hashWithProcessKey(Buffer.from(printJson(secretValues)));
  const isCopiedBy = createCopyDetector(
    () => secretValues,
    () => listScalarTexts([...publicObjects, release.name, release.namespace]),
  );
  return {
    release: { ...release, values: [...request.values, ...sourcesWithoutSecrets] },
    rendering: { ...maskRendering(rendering, mask), privateInputs: [{ name: "a Secret", digest, isCopiedBy }] },
  };
}

/** Leaves out `probeValues`, whose findings quote the values that they are about. */
function maskRendering({ probeValues: _, ...rendering }: Rendering, mask: Mask): Rendering {
  const { objects, hookOutlines } = rendering;
  return {
    ...rendering,
    objects: objects.map((object) => maskObject(dropSecretOverriddenValues(object, mask), mask)),
    ...(hookOutlines && { hookOutlines: hookOutlines.map((outline) => mask(outline).value) }),
  };
}

function dropSecretOverriddenValues(object: RenderedObject, mask: Mask): RenderedObject {
  const overriddenValues = object.overriddenValues?.filter(
    ({ ownValue }) => mask([ownValue]).hiddenPointers.length === 0,
  );
  return overriddenValues === undefined ? object : { ...object, overriddenValues };
}

function maskObject(object: RenderedObject, mask: Mask): RenderedObject {
  // `mask` skips a Secret, which is masked later. Its names and labels stay readable then, so they are masked here.
  const isSecret = valueAt(object.value, "kind") === "Secret";
  const metadata: Value = new Map([["metadata", valueAt(object.value, "metadata") ?? null]]);
  const { value, hiddenPointers, incompletePointers } = mask(isSecret ? metadata : object.value);
  if (hiddenPointers.length === 0) return object;
  const input = { name: "a value from a Secret", fields: hiddenPointers, incomplete: incompletePointers };
  const hidden = new Set(hiddenPointers);
  const identityKeys = ["namespace", "name"];
  const identity = identityKeys.map((key) => valueAt(object.value, "metadata", key) ?? null);
  const isIdentityHidden = identityKeys.some((key) => hidden.has(`/metadata/${key}`));
  return {
    ...object,
    value: isSecret ? withEntry(asMap(object.value), "metadata", valueAt(value, "metadata")) : value,
    sources: new Map([...object.sources].filter(([pointer]) => !hidden.has(pointer))),
    ...(isIdentityHidden && { hiddenIdentity: hashWithProcessKey(Buffer.from(printJson(identity))) }),
    unknownInputs: [...(object.unknownInputs ?? []), input],
  };
}
