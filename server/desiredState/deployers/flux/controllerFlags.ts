/**
 * The flags and feature gates that the repository gives Flux's controllers, if they can stop or change an apply. They
 * are searched as text, since they stand in arguments, in patches of those, and in the values of Flux's own chart.
 */
import { stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { DeployerObject, DeployerSetting, Repository } from "../../../io/files/public.ts";
import type { ControllerObject } from "../deployer.ts";
import type { ApplyStep } from "../unitRun.ts";

type FlagTest = (object: Value, steps: readonly ApplyStep[]) => boolean;

const isKustomization: FlagTest = (object) => stringAt(object, "kind") === "Kustomization";

/** Says of each flag whether it bears on a Kustomization or HelmRelease. */
const testsByFlag: Readonly<Record<string, FlagTest>> = {
  "--default-service-account": (object) => !stringAt(object, "spec", "serviceAccountName"),
  "--no-cross-namespace-refs": refersToOtherNamespace,
  "--override-manager": isKustomization,
  "--custom-apply-stage-kinds": isKustomization,
  MigrateAPIVersion: isKustomization,
  // A release that exists keeps its apply method.
  UseHelm3Defaults: (object, steps) => !isKustomization(object, steps) && !steps.some(({ exists }) => exists),
};

const settingName = "flux flag";
/** A flag counts only with a value, since the descriptions in Flux's CRDs name some of them. */
const flagPattern = new RegExp(`(?:${Object.keys(testsByFlag).join("|")})=[\\w./-]+`, "g");
const controllerPattern = /(?:kustomize|helm)-?controller|part-of(?:=|: )flux/i;

export function readControllerFlags(text: string): readonly DeployerSetting[] {
  if (text.search(flagPattern) < 0 || !controllerPattern.test(text)) return [];
  const flags = text.replace(/(?:^|\s)#.*/gm, "").match(flagPattern) ?? [];
  return flags.filter((flag) => !flag.endsWith("=false")).map((value) => ({ name: settingName, value }));
}

export function findWrittenFlags({ findSetting }: Repository): Pick<DeployerObject, "writtenSettings"> {
  const flags = [...new Set(findSetting(settingName))];
  return flags.length === 0 ? {} : { writtenSettings: flags };
}

/** A repository may serve several clusters, so a flag that it has anywhere is only a possibility. */
export function describeControllerFlags(controller: ControllerObject, steps: readonly ApplyStep[]): readonly string[] {
  return stringsAt(controller.writtenSettings)
    .filter((flag) => testsByFlag[flag.split("=")[0] ?? ""]?.(controller.value, steps))
    .map((flag) => `Flux may run with ${flag}`);
}

function refersToOtherNamespace(object: Value): boolean {
  const spec = valueAt(object, "spec");
  const ownNamespace = stringAt(object, "metadata", "namespace");
  const references = [
    valueAt(spec, "sourceRef"),
    valueAt(spec, "chartRef"),
    valueAt(spec, "chart", "spec", "sourceRef"),
  ];
  return references.some((reference) => (stringAt(reference, "namespace") ?? ownNamespace) !== ownNamespace);
}
