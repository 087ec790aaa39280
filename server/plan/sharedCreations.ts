/** Finds new objects that two units of one run both create. An existing object shows by its tracking labels that it is shared. */
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { describeController } from "../deployers/deployer.ts";
import type { Plan, PlannedObject } from "../model/plan.ts";
import { createTextFinding } from "../rules/check.ts";
import { releaseOwnership } from "../rules/releaseOwnership.ts";
import { describeSharedObject, sharedObject } from "../rules/sharedObject.ts";

/** The returned function takes the plans in turn, and adds the finding to the later one. */
export function createSharedCreationCheck(configOf: (file: string) => Pick<Snapshot, "levels" | "ignores">): (plan: Plan) => Plan {
  const creators = new Map<string, string>();

  function checkObject(planned: PlannedObject, unit: string): PlannedObject {
    const { live, object, file, range } = planned;
    if (live?.state !== "absent" || live.source.from !== "cluster") return planned;
    const group = object.apiVersion.slice(0, object.apiVersion.indexOf("/") + 1);
    const id = [live.source.context, live.source.namespace, group, object.kind, object.name].join("\n");
    const creator = creators.get(id) ?? unit;
    creators.set(id, creator);
    // Units of one name are variants for different clusters.
    if (creator === unit) return planned;
    const found = { ...describeSharedObject(object.kind, creator), range: { start: range.start, end: range.start } };
    const finding = createTextFinding({ ...configOf(file), text: "" }, sharedObject, found);
    return finding === undefined ? planned : { ...planned, findings: [...planned.findings, { ...finding, object, file, related: [] }] };
  }

  return (plan) => {
    const { deployer, source } = plan.unit;
    const unit = deployer === undefined ? source.kind === "chart" && `release ${source.release.name}` : describeController(deployer);
    return unit && plan.objects.some(isOwnLiveObject)
      ? { ...plan, objects: plan.objects.map((object) => checkObject(object, unit)) }
      : plan;
  };
}

/** Such an object shows that its unit deploys to the compared cluster, and not to another environment. */
function isOwnLiveObject({ live, findings }: PlannedObject): boolean {
  return live?.state === "live" && !findings.some(({ code }) => code === sharedObject.code || code === releaseOwnership.code);
}
