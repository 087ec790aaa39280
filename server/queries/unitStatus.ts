/** The status of everything that is applied with an open file: its unit, or each overlay that may apply it. */
import type { Status, StatusIcon } from "../../shared/messages.ts";
import { toOneLine } from "../../shared/ownership/words.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { countActions, listReasonsNotChecked } from "../plan/summary.ts";
import type { Build } from "../units/builds.ts";
import type { QueryContext } from "./context.ts";
import { planOpenFile } from "./plans.ts";
import { needsRelease, releaseNeededStatus } from "./releaseStatus.ts";
import type { FileStatus, StatusItems } from "./statusItem.ts";

export interface UnitStatuses {
  getStatus(file: OpenFile): Status | undefined;
  /** "2 apply conflicts"; undefined if nothing was checked. */
  summarize(file: OpenFile): string | undefined;
  /** The overlays of a file for which none is chosen, most urgent first. */
  listOverlays(file: OpenFile): readonly OverlayStatus[];
}

interface OverlayStatus extends FileStatus {
  readonly build: Build;
}

const urgency: readonly StatusIcon[] = ["fails", "question", "changes", "unreachable", "notConnected", "information", "unchanged"];
const maxOverlaysInText = 2;

export function createUnitStatuses(context: QueryContext, items: StatusItems): UnitStatuses {
  const { builds } = context;

  const listOverlays = (file: OpenFile): readonly OverlayStatus[] => listByUrgency(builds.listCandidates(file));

  function listByUrgency(all: readonly Build[]): readonly OverlayStatus[] {
    const overlays = all.flatMap((build) => {
      const status = items.getStatus(build.file);
      return status === undefined ? [] : { ...status, build };
    });
    return overlays.sort((a, b) => urgency.indexOf(a.icon) - urgency.indexOf(b.icon));
  }

  function describe(file: OpenFile): FileStatus | undefined {
    const status = withConfiguredUnits(describeOwn(file), listByUrgency(builds.listConfiguredBy(file)));
    const configuresUnits =
      builds.listConfiguredBy(file).length + builds.listDeclaredUnits(file).length + builds.listRefused(file).length > 0;
    // Typing in a plain file must not assemble a plan.
    return status?.icon === "unchanged" || (status?.icon === "changes" && configuresUnits) ? withGaps(status, file) : status;
  }

  function describeOwn(file: OpenFile): FileStatus | undefined {
    const build = builds.getBuild(file);
    const status = combineOverlays(listOverlays(file), builds.listFolders(file).length) ?? items.getStatus(build?.file ?? file);
    if (status?.icon === "unchanged") return status;
    // The counts are those of the unit, which may be more than this file.
    return build && status?.verdict !== undefined ? { ...status, text: toOneLine(`${build.name}: ${status.text}`) } : status;
  }

  /** A tick is an all-clear, so it needs everything to be checked. */
  function withGaps(status: FileStatus, file: OpenFile): FileStatus {
    const plans = planOpenFile(context, file);
    const { notChecked, fail } = countActions(plans);
    if (fail > 0 && status.icon === "unchanged") return { ...status, icon: "fails", text: "apply will fail", verdict: "apply will fail" };
    if (notChecked === 0) return status;
    const [reason = "a document does not parse"] = listReasonsNotChecked(plans);
    const tooltip = `${status.tooltip}\nNot checked: ${toOneLine(reason)}`;
    if (status.icon === "changes") return { ...status, text: `${status.text} · ${notChecked} not checked`, tooltip };
    const verdict = `${notChecked} not checked, no other change`;
    return { ...status, icon: "information", verdict, text: verdict, tooltip };
  }

  return {
    listOverlays,
    summarize: (file) => describe(file)?.verdict,
    getStatus(file) {
      if (needsRelease(context, file)) return releaseNeededStatus;
      const described = describe(file);
      if (described === undefined) return undefined;
      const { verdict: _, ...status } = described;
      const [note] = builds.getBuild(file)?.release === undefined ? [] : planOpenFile(context, file).flatMap(({ notes = [] }) => notes);
      return note === undefined ? status : { ...status, tooltip: `${status.tooltip}\nNote: ${toOneLine(note)}` };
    },
  };
}

/** What a HelmRelease or Application does to its objects matters more than the change to itself. `units`: most urgent first. */
function withConfiguredUnits(own: FileStatus | undefined, units: readonly OverlayStatus[]): FileStatus | undefined {
  const affected = units.filter(({ icon }) => icon === "fails" || icon === "changes");
  const [first, ...others] = affected;
  if (first === undefined || own?.icon === "fails" || (own?.icon === "question" && first.icon !== "fails")) return own;
  const label = ({ build, text }: OverlayStatus): string => toOneLine(`${build.name}: ${text}`);
  return {
    ...own,
    icon: first.icon,
    verdict: first.verdict ?? first.text,
    text: others.length === 0 ? label(first) : `${label(first)} · ${others.length} more`,
    tooltip: others.length === 0 ? first.tooltip : affected.map(label).join("\n"),
  };
}

/** `total` includes overlays that could not be rendered. */
function combineOverlays(overlays: readonly OverlayStatus[], total: number): FileStatus | undefined {
  const [first] = overlays;
  if (first === undefined || overlays.every(({ verdict }) => verdict === undefined)) return undefined;
  const named = overlays.slice(0, maxOverlaysInText).map(({ build, verdict = "not checked" }) => `${build.name}: ${verdict}`);
  const missing = total - overlays.length;
  return {
    icon: first.icon === "unchanged" && missing > 0 ? "information" : first.icon,
    text: toOneLine([...named, ...(total > named.length ? [`${total - named.length} more`] : [])].join(" · ")),
    tooltip: [
      ...overlays.map(({ build, text }) => toOneLine(`${build.name}: ${text}`)),
      ...(missing > 0 ? [`${missing} more: not checked`] : []),
    ].join("\n"),
  };
}
