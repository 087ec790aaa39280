/** Decides whether a value that is only known at apply time can be taken to differ from the live one. */

import type { ManagedFieldsEntry } from "../../apply/model.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import type { Value } from "../../fieldpath/value.ts";
import { mayResolveToLiveValue } from "../../manifest/placeholders.ts";
import { containsMaskToken } from "../../masking/tokens.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { includesKnownInjector } from "../owners/managers.ts";
import { isCaBundle } from "./fields/injectedCertificates.ts";
import { getsNewValue } from "./unknownInputs.ts";

/**
 * Whether a placeholder may well stand for the value that these managers hold. A certificate that a chart generates
 * or looks up is hardly the one with which an injector has replaced it. The finding then names the unknown input.
 */
export function maySendLiveValue(
  snapshot: Snapshot,
  path: FieldPath,
  liveValue: Value | undefined,
  managers: readonly ManagedFieldsEntry[] = [],
): boolean {
  const { object, kind, renderFacts } = snapshot;
  const isMadeByChart = renderFacts?.unknownInputs !== undefined && object.substituted !== true;
  if (includesKnownInjector(managers) && isMadeByChart && isCaBundle(object.kind, path)) return false;
  return mayResolveToLiveValue(object, path, kind.type, liveValue) && !getsNewValue(snapshot, path);
}

/** The value to show for a sent one. A generated Secret value is masked with its placeholder's length, not its own. */
export function getShownSentValue(snapshot: Snapshot, path: FieldPath, sent: Value | undefined): Value | undefined {
  return typeof sent === "string" && containsMaskToken(sent) && getsNewValue(snapshot, path) ? "<a new value>" : sent;
}
