/**
 * Accepts the losses of data that an entry of `ignores` names, and gives each other loss the entry that would accept it.
 * An entry counts if its path matches the unit, so that it holds wherever a finding is shown, with or without a cluster.
 */

import path from "node:path";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import { computeEditsToAddPathRule } from "../../../shared/manifest/pathRules.ts";
import {
  acceptLosses,
  findAcceptingIgnore,
  getAcceptingCode,
  namesObject,
} from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import { type ObjectName, rewordFinding } from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { listEditedTexts, withFileText } from "../../applyPlan/edits/public.ts";
import { listFindings, listLostObjects, losesData } from "../../applyPlan/plan/public.ts";
import type { AcceptingEntry, FixStep, Plan, PlanFinding } from "../../applyPlan/types/public.ts";
import { getUnitEntryFile } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { isWithin, projectConfigName, toSlashes, tryReadText } from "../../io/files/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";

/** A file whose `ignores` count for a loss, and the path of an entry that matches it. */
interface Site {
  readonly file: string;
  readonly pattern: "file" | "folder";
}

export async function acceptNamedLosses(plan: Plan, tree: UnitTree): Promise<Plan> {
  const losses = new Set(listFindings([plan]).filter(losesData));
  if (losses.size === 0) return plan;
  const { repositoryRoots } = tree.files.getWorkspaceScope();
  const findRoot = (file: string): string | undefined => repositoryRoots.find((root) => isWithin(file, root));

  function listSites(finding: PlanFinding): readonly Site[] {
    const sites = [...listUnitSites(plan.unit), { file: finding.file, pattern: "file" } as const].filter(
      ({ file }) => path.isAbsolute(file) && findRoot(file) !== undefined,
    );
    // A published chart without values files has no file in the repository.
    const [root] = repositoryRoots;
    return sites.length > 0 || root === undefined
      ? sites
      : [{ file: path.join(root, "Chart.yaml"), pattern: "folder" }];
  }

  async function settle<F extends PlanFinding>(finding: F): Promise<F> {
    if (!losses.has(finding)) return finding;
    const sites = listSites(finding);
    await tree.indexFiles(sites.map(({ file }) => file));
    const ignores = sites.flatMap(({ file }) => tree.getRuleConfig(file).ignores);
    const [ownObject] = listLostObjects([plan], [finding]);
    const accepted = acceptLosses(finding, ownObject, (object) => {
      const naming = ignores.filter((one) => (object ? namesObject(one, object) : one.object?.name === plan.unit.name));
      return findAcceptingIgnore(naming, finding, printPath(finding.path));
    });
    const [site] = sites;
    if (!losesData(accepted) || site === undefined) return rewordFinding(accepted, {});
    const objects = accepted.lostObjects?.length ? accepted.lostObjects : [ownObject];
    return { ...accepted, acceptingEntries: await composeEntries(accepted, objects, site) };
  }

  async function composeEntries(
    finding: PlanFinding,
    objects: readonly (ObjectName | undefined)[],
    site: Site,
  ): Promise<readonly AcceptingEntry[]> {
    const file = tree.files.getRules(site.file)?.file ?? path.join(findRoot(site.file) ?? "", projectConfigName);
    const read = await tryReadText(file, maxFileBytes.projectConfig);
    const text = read.kind === "text" ? read.text : undefined;
    // Where only a field of the object is lost, the entry must not accept the loss of another.
    const isOneField = !finding.lostObjects?.length && finding.path.length > 0 && (finding.fields?.length ?? 1) === 1;
    return objects.map((object) => {
      const ignore = {
        code: getAcceptingCode(finding),
        object: object === undefined ? plan.unit.name : formatObjectKey(object),
        ...(isOneField && { field: printPath(finding.path) }),
        reason: "no longer needed",
      };
      const rule = { path: toGlob(site, path.dirname(file)), ignores: [ignore] } as const;
      return { file, isNewFile: text === undefined, rule, step: createAddingStep(file, text, rule) };
    });
  }

  const settleAll = <F extends PlanFinding>(findings: readonly F[]) => Promise.all(findings.map(settle));
  const objects = plan.objects.map(async (planned) => ({ ...planned, findings: await settleAll(planned.findings) }));
  return { ...plan, objects: await Promise.all(objects), findings: await settleAll(plan.findings) };
}

/** Lists the sites of a unit. The first is the least likely to be shared with another environment. */
function listUnitSites(unit: ApplyUnit): readonly Site[] {
  const { source, declaredAt, deployer } = unit;
  if (source.kind === "files") return [];
  const declaration: Site = { file: declaredAt.file, pattern: "file" };
  const entryFile = getUnitEntryFile(unit);
  const folder: readonly Site[] =
    entryFile === declaredAt.file && deployer ? [] : [{ file: entryFile, pattern: "folder" }];
  if (source.kind !== "chart") return [...folder, declaration];
  if (unit.declaration !== undefined) {
    // The parent reports a reinstall too. A declaration outside its folder is in a base, which other overlays share.
    const [overlay] = unit.parent?.source.kind === "kustomization" ? listUnitSites(unit.parent) : [];
    if (overlay === undefined) return [declaration, ...folder];
    const isInOverlay = isWithin(declaredAt.file, path.dirname(overlay.file));
    return [...(isInOverlay ? [declaration, overlay] : [overlay, declaration]), ...folder];
  }
  const valuesFiles = source.release.values.filter((one) => typeof one === "string");
  return [...valuesFiles.toReversed().map((file): Site => ({ file, pattern: "file" })), ...folder, declaration];
}

function toGlob({ file, pattern }: Site, configFolder: string): string {
  const name = toSlashes(path.relative(configFolder, file)).replace(/[*[\]{}\\!]/g, "?");
  return pattern === "file" ? name : path.posix.join(path.posix.dirname(name), "**");
}

/** `text` is undefined if the file does not exist. */
function createAddingStep(file: string, text: string | undefined, rule: AcceptingEntry["rule"]): FixStep {
  return (changes) => {
    const current = listEditedTexts(changes).get(file) ?? text ?? "";
    const edits = computeEditsToAddPathRule(current, rule);
    const creation = text === undefined && { creation: { renamedFrom: undefined } };
    return edits && withFileText(changes, { path: file, text: text ?? "", ...creation }, applyEdits(current, edits));
  };
}
