/** Parses a write request from the user and predicts its effect. Secret values are masked as in live objects. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { evaluateTrees, parseDocumentTrees } from "../../../shared/manifest/documents.ts";
import { maskRequestBody } from "../../../shared/masking/requests.ts";
import { YamlError } from "../../../shared/yaml/node.ts";
import { explainWrite } from "../../checks/printers/public.ts";
import { createDeadline } from "../../io/async/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { decideSnapshotMasking } from "../masking/openFiles.ts";
import { hideWrite } from "../masking/predictions.ts";
import { joinSecrets, noSecrets } from "../masking/unitSecrets.ts";
import type { LocatedObject } from "../openFiles/openFile.ts";
import type { ExplainedWrite, UserWriteRequest } from "../types/session.ts";
import type { QueryContext } from "./context.ts";
import { readDeployingUnits } from "./deployerRecords.ts";
import { maxLiveReadWaitMs, waitForSnapshot } from "./liveDocuments.ts";
import { readSecretsOfNamedObject } from "./secretsByName.ts";

/** Parses a request body or returns the error. Secret values are not yet masked in the result. */
export function parseRequestBody(text: string): { readonly body: Value } | { readonly problem: string } {
  const trees = evaluateTrees(parseDocumentTrees(text));
  if (trees instanceof YamlError) return { problem: trees.message };
  if (trees.length > 1) return { problem: "it holds several values" };
  return trees[0] === undefined ? { problem: "it is empty" } : { body: trees[0].value };
}

/**
 * Predicts the effect of a write request on an object, first waiting for its live object if that has not been read yet.
 */
export async function explainUserWriteRequest(
  context: QueryContext,
  object: LocatedObject,
  { text, ...write }: UserWriteRequest,
): Promise<ExplainedWrite> {
  const snapshot = await waitForSnapshot(context, object);
  if ("problem" in snapshot) return snapshot;
  const { value, kind } = snapshot.object;
  const parsedBody = text === undefined ? { body: value } : parseRequestBody(text);
  if ("problem" in parsedBody) return { problem: `The request body can't be read: ${parsedBody.problem}` };
  const body = text === undefined ? value : maskRequestBody(parsedBody.body, kind, hashWithProcessKey);
  const deadline = createDeadline(maxLiveReadWaitMs);
  const { live, names } = snapshot;
  const units =
    "live" in live ? await readDeployingUnits(context, object.file.target, { live, names }, () => deadline) : [];
  const explanation = explainWrite(snapshot, { ...write, body }, units);
  if (!context.analysis.hidesValues) return { snapshot, explanation };
  const beside = await readSecretsOfNamedObject(context, object.file, live);
  if ("problem" in beside) return beside;
  const secrets = joinSecrets([context.analysis.getSecrets(object.file), { ...noSecrets, live: beside.secrets }]);
  const masking = decideSnapshotMasking(snapshot, secrets);
  const shownLive =
    "live" in live ? { ...live, live: { ...live.live, object: masking.live.mask(live.live.object, []) } } : live;
  return { snapshot: { ...snapshot, live: shownLive }, explanation: hideWrite(snapshot, explanation, {}, secrets) };
}
