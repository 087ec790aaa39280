/** Gives all property tests a fixed seed, so that a run is repeatable. `PROPERTY_SEED` tries another. */
import * as fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1) });
