/**
 * Formats a live object for the editor: either in full with its field managers, or as a manifest of one manager's
 * fields.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Masking, Secrets } from "../../../shared/masking/hiddenValues.ts";
import type { LiveObjectResponse } from "../../../shared/messages.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import {
  extractManifestOfManager,
  type LiveObjectWithSchema,
  listExtractableManagers,
  printLiveObjectWithOwners,
} from "../../checks/printers/public.ts";
import { listDeployingUnits } from "../../desiredState/deployers/public.ts";
import { createLiveObjectHider, hideLiveObject } from "../masking/liveObjects.ts";

/**
 * Prints the live object or, given `manager`, only that manager's fields. `manager` is one of the names in `managers`
 * of an earlier response.
 */
export function buildLiveObjectResponse(
  liveObject: LiveObjectWithSchema,
  { id, path, manager }: { readonly id: string; readonly path: FieldPath; readonly manager: string | undefined },
  unit: Masking | undefined,
  secrets: Secrets = [],
): LiveObjectResponse {
  const title = toSanitizedLine(`${liveObject.object.kind} ${liveObject.object.name}`);
  const managerNames = listExtractableManagers(liveObject);
  const { live, names, units = listDeployingUnits(live.live, { names, now: live.readAt }) } = liveObject;
  const hider = createLiveObjectHider([liveObject], { secrets }, unit);
  const fullName = managerNames.find((name) => toSanitizedLine(name) === manager) ?? manager;
  const printedDocument =
    fullName === undefined
      ? printLiveObjectWithOwners(hideLiveObject(hider, { ...liveObject, units }), path)
      : extractManifestOfManager(liveObject, fullName, hider);
  if (printedDocument === undefined) return { problem: `${title} is too large to show: read it with kubectl get` };
  return "problem" in printedDocument
    ? printedDocument
    : { id, title, managers: managerNames.map(toSanitizedLine), line: 0, folded: [], ...printedDocument };
}
