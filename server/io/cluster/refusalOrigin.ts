/** Tells who refused a dry run. A webhook chooses its own status code, so only the server's words show that. */
import type { DryRunRefusal } from "../../../shared/apply/dryRunOutcome.ts";

export function withRefusalOrigin(refusal: DryRunRefusal): DryRunRefusal {
  const origin = findOrigin(refusal);
  return origin === undefined ? refusal : { ...refusal, origin };
}

const unansweredTexts = [
  "failed calling webhook",
  "conversion webhook for",
  "context deadline exceeded",
  "etcdserver:",
];
const permissionTexts = [
  'is forbidden: User "',
  "is attempting to grant RBAC permissions",
  "you can't ",
  "must have cluster-admin",
];
/** A Pod's ServiceAccount, RuntimeClass or PriorityClass. */
const missingObjectTexts = ['" not found', "no PriorityClass with name"];

function findOrigin({ code, message }: DryRunRefusal): DryRunRefusal["origin"] {
  const says = (text: string): boolean => message.includes(text);
  if (message.startsWith("admission webhook ")) return says(" denied the request") ? "policy" : "sideEffects";
  if (says("ValidatingAdmissionPolicy '")) return "policy";
  if (code > 500 || code === 408 || (code === 500 && unansweredTexts.some(says))) return "unanswered";
  if (code === 403 && permissionTexts.some(says)) return "permission";
  return code === 404 || (code === 403 && missingObjectTexts.some(says)) ? "missingObject" : undefined;
}
