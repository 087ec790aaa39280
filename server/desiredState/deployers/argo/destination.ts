/** The cluster to which an Application deploys. */
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import type { Destination } from "../destination.ts";

/** Undefined for the cluster in which Argo CD itself runs. */
export function readApplicationDestination(application: Value): Destination | undefined {
  const name = stringAt(application, "spec", "destination", "name");
  const server = stringAt(application, "spec", "destination", "server");
  if (
    name === "in-cluster" ||
    /^https:\/\/kubernetes\.default(?:\.svc(?:\.cluster\.local)?)?(?::443)?\/?$/.test(server ?? "")
  )
    return undefined;
  const id = name || server;
  // Leave the user information out of the description, since a server URL may hold credentials.
  return id ? { id, name, server, description: `deploys to the cluster ${id.replace(/\/\/[^/]*@/, "//")}` } : undefined;
}
