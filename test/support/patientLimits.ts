/** Generous request limits, so that a busy machine is not mistaken for a hung server. */
import { defaultLimits, type RequestLimits } from "../../server/io/cluster/model.ts";

export const patientLimits: RequestLimits = { ...defaultLimits, responseTimeoutMs: 60_000 };
