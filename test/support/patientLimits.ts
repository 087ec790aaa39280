/** Generous request limits, so that a busy machine is not mistaken for a hung server. */
import { defaultLimits, type Limits } from "../../server/cluster/model.ts";

export const patientLimits: Limits = { ...defaultLimits, answerMs: 60_000 };
