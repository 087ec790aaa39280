/** The status item of an open file, its menu and the lenses above its objects. */

import { composeShortHeadline } from "../../shared/ownership/finding.ts";
import { toSanitizedLine } from "../../shared/ownership/words.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { Plan } from "../model/plan.ts";
import type { LocatedStatusMenu, Session } from "../model/session.ts";
import { listChartCrdsOfFile } from "../units/chartCrds.ts";
import { listBuilds } from "../units/fileUnits.ts";
import { listFindingsForEditor } from "../views/findings.ts";
import { toFileLocation } from "../views/identity.ts";
import type { QueryContext } from "./context.ts";
import { listLenses } from "./lenses.ts";
import { planOpenFile } from "./plans.ts";
import { listReleaseLenses, needsHelmReleaseChoice } from "./releaseStatus.ts";
import { createStatusBarItems } from "./statusItem.ts";
import { createUnitStatuses } from "./unitStatus.ts";

export type StatusQueries = Pick<Session, "getStatus" | "menuAt" | "getLenses">;

export function createStatusQueries(context: QueryContext): StatusQueries {
  const { analysis, builds, sources, clusters, files, withFile, findObjectPositionAt } = context;
  const { documentCache, pruning } = sources;

  const statusItems = createStatusBarItems({
    analysis,
    builds,
    pruning,
    documentCache,
    live: sources.live,
    clusters,
    files,
    listChartCrds: (file) => listChartCrdsOfFile(sources, builds, file),
  });

  const statuses = createUnitStatuses(context, statusItems);

  function listOverlayChoices(file: OpenFile): Pick<LocatedStatusMenu, "overlays"> {
    const [chosenOverlay, candidates] = [builds.getBuild(file)?.chosen, statuses.listOverlayStatuses(file)];
    const overlays = builds.listOverlayPaths(file).map((path) => {
      const status = candidates.find(({ build }) => build.chosen === path);
      return { path, isNow: path === chosenOverlay, ...(status && { would: status.text }) };
    });
    return overlays.length > 1 ? { overlays } : {};
  }

  return {
    getStatus: (uri) => withFile(uri, undefined, statuses.getStatus),
    menuAt: (uri, offset) =>
      withFile(uri, undefined, async (file) => {
        const build = builds.getBuild(file);
        const errors = listStatusMenuErrors(planOpenFile(context, file));
        const object = listBuilds(builds.listUnits(file), "candidate").length > 0 ? undefined : findObjectPositionAt(file, offset)?.object;
        const menu = await statusItems.buildMenu(build?.file ?? file, object);
        return {
          ...menu,
          ...listOverlayChoices(file),
          ...errors,
          ...(needsHelmReleaseChoice(context, file) && { opensAt: "release" as const }),
          ...(build && { partOf: build.path }),
        };
      }),
    getLenses: (uri) => withFile(uri, [], (file) => [...listReleaseLenses(context, file), ...listLenses(context, statuses, file)]),
  };
}

/** The most errors that the status bar menu lists. The Problems panel shows all of them. */
const maxMenuErrors = 20;

function listStatusMenuErrors(plans: readonly Plan[]): Pick<LocatedStatusMenu, "errors" | "errorCount"> {
  const allErrors = plans.flatMap((plan) =>
    listFindingsForEditor(plan)
      .filter(({ severity }) => severity === "error")
      .map((finding) => ({ plan, finding })),
  );
  const errors = allErrors.slice(0, maxMenuErrors).map(({ plan, finding }) => {
    const { uri, range } = toFileLocation(plan, finding);
    const unitPrefix = plans.length > 1 ? `${plan.unit.name}: ` : "";
    return { message: toSanitizedLine(unitPrefix + composeShortHeadline(finding)), uri, position: range.start };
  });
  return { errors, errorCount: allErrors.length };
}
