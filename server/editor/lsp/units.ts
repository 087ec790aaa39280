/** Handles the requests of the Changes view and the Check Workspace command, and lists the findings in closed files. */

import { deserializePath } from "../../../shared/fieldpath/pathElement.ts";
import { liveObjectsStaleNotification, statusNotification } from "../../../shared/messages.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { PreviewTarget } from "../../../shared/protocol/preview.ts";
import {
  type ApplyUnitDiagnostic,
  applyUnitTreeRequest,
  changesStatusUri,
  changesTreeRequest,
  checkProgressNotification,
  checkWorkspaceRequest,
  fieldManagerTreeRequest,
  type OpenFilesParams,
  type OwnershipTreeNode,
  treeNodeLiveObjectRequest,
  unitCountsRequest,
  unitProblemsRequest,
} from "../../../shared/protocol/units.ts";
import { formatCount, toSanitizedLine } from "../../../shared/util/text.ts";
import { hidePlan } from "../../applyPlan/masking/public.ts";
import {
  foldProblems,
  formatActionCounts,
  getVerdict,
  getViewFindingId,
  getViewObjectId,
  listFindingsForEditor,
  toFileLocation,
} from "../../applyPlan/plan/public.ts";
import { buildLiveObjectResponse } from "../../applyPlan/queries/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { printBeforeAndAfter } from "../../checks/printers/public.ts";
import { describeHarmfulChanges } from "../queries/changeStatus.ts";
import type { Session } from "../session/model.ts";
import type { UnitWithPlans } from "../store/model.ts";
import type { PlanStore } from "../store/planStore.ts";
import { listChangePlans } from "../views/changes/filePlans.ts";
import { buildChangesTree } from "../views/changes/tree.ts";
import { buildManagerTree } from "../views/managerTree.ts";
import { type PreviewedObject, selectPreviewObjects } from "../views/preview.ts";
import { buildUnitTree, createNote } from "../views/unitTree.ts";
import { toFilePath, toFilePaths } from "./editorSettings.ts";
import { getStore, handleRequest, type LspHandlerContext, notifyClient, requestFailed } from "./feature.ts";
import { composeSquiggle, hasChoices } from "./squiggles.ts";

const startOfFile = { start: { line: 0, character: 0 }, end: { line: 0, character: 0 } };

export function handleUnitViews(context: LspHandlerContext): void {
  const { connection, clientAbilities } = context;

  /** Sends the status of all changes, and notifies the extension that its views must reload. */
  function announceChanges(store: PlanStore): void {
    const status = describeHarmfulChanges(store.getSnapshot().changes, store.unsavedFiles.list());
    notifyClient(context, statusNotification, { uri: changesStatusUri, ...(status && { status }) });
    notifyClient(context, liveObjectsStaleNotification, { uris: [] });
  }
  if (clientAbilities.isOwnExtension)
    context.enqueue(({ store }) => store?.onChange(() => context.enqueue(() => announceChanges(store))));

  async function planObject(session: Session, target: PreviewTarget): Promise<PreviewedObject | undefined> {
    context.subscribeToLiveChanges(target.uri);
    const plans = await getStore(session).planTarget({
      target,
      file: toFilePath(target.uri) ?? "",
      isUrgent: false,
      selectObjectIds: () => [target.object ?? ""],
      details: { locations: true },
    });
    return selectPreviewObjects(
      plans.map((plan) => hidePlan(plan)),
      target,
    )[0];
  }

  function listResults(session: Session, { tabs, previewed }: OpenFilesParams): Promise<readonly UnitWithPlans[]> {
    for (const uri of [...tabs, ...previewed]) context.subscribeToLiveChanges(uri);
    return getStore(session).listUnitResults([...tabs, ...previewed]);
  }

  handleRequest(context, changesTreeRequest, null, async (session) => {
    const openFiles = [...context.documents.keys()].map((uri) => ({ uri, file: toFilePath(uri) ?? uri }));
    const store = getStore(session);
    return buildChangesTree(await store.readChanges(openFiles), store.unsavedFiles.list()) ?? null;
  });
  handleRequest(context, applyUnitTreeRequest, [requestFailedNode], async (session, openFiles) => {
    const units = buildUnitTree(await listResults(session, openFiles), getStore(session).unsavedFiles.list());
    const { problem } = getStore(session).getSnapshot().check;
    return problem === undefined
      ? units
      : [createNote("gap", "Other files not checked", { description: problem, outcome: "notChecked" }), ...units];
  });
  handleRequest(context, unitCountsRequest, null, async (session, openFiles) => {
    const plans = (await listResults(session, openFiles)).flatMap(({ sourcedPlans }) =>
      sourcedPlans.map(({ plan }) => plan),
    );
    return getStore(session).getSnapshot().check.problem === undefined ? formatCounts(plans) : null;
  });
  handleRequest(context, fieldManagerTreeRequest, [], async (session, target) => {
    const previewedObject = await planObject(session, target);
    return previewedObject === undefined ? [] : buildManagerTree(previewedObject.plan, previewedObject.planned, target);
  });
  handleRequest(context, unitProblemsRequest, [], async (session, { tabs, previewed }) => {
    const results = await listResults(session, { tabs, previewed });
    const openFileFindingKeys = new Set<string>();
    for (const uri of tabs) {
      for (const finding of await session.getDiagnostics(uri))
        openFileFindingKeys.add(getFindingKey(finding, finding.unitName ?? toFilePath(uri) ?? uri));
    }
    const changePlans = listChangePlans(getStore(session).getSnapshot().changes);
    const changedIds = new Set(changePlans.map(({ unit }) => unit.id));
    const tabFiles = new Set(tabs.map(toFilePath));
    const otherPlans = results.flatMap(({ unit, sourcedPlans }) =>
      changedIds.has(unit.id) ? [] : sourcedPlans.map(({ plan }) => plan),
    );
    return foldProblems([...changePlans, ...otherPlans]).flatMap((plan) =>
      listFindingsForEditor(plan)
        .filter(({ file }) => !tabFiles.has(file) || !changedIds.has(plan.unit.id))
        .filter(
          (finding) =>
            ![finding.unitName, finding.file].some((scope) => openFileFindingKeys.has(getFindingKey(finding, scope))),
        )
        .map((finding): ApplyUnitDiagnostic => {
          const { code, severity, file, range } = finding;
          const offers = context.contestedFields.getOffers(finding);
          const { message, remarks, guide } = composeSquiggle(finding, hasChoices(finding, offers));
          const guideUrl = clientAbilities.getGuideUrl(guide);
          const related = [...remarks.map((remark) => ({ message: remark, file, range })), ...finding.related];
          const ruleDocsUrl = clientAbilities.getRuleDocsUrl(code);
          return {
            ...toFileLocation(plan, finding),
            code,
            severity,
            message: toSanitizedLine(message),
            ...(related.length > 0 && {
              related: related.map((note, index) => ({
                ...(index === 0 && guideUrl !== undefined
                  ? { uri: guideUrl, range: startOfFile }
                  : toFileLocation(plan, note)),
                message: toSanitizedLine(note.message),
              })),
            }),
            ...(ruleDocsUrl !== undefined && { page: ruleDocsUrl }),
          };
        }),
    );
  });
  handleRequest(
    context,
    treeNodeLiveObjectRequest,
    requestFailed,
    async (session, { path: pathData = [], manager, ...target }) => {
      const { plan, planned } = (await planObject(session, target)) ?? {};
      if (planned?.states?.before === undefined) return { problem: "The live object is not available" };
      const { snapshot, states, object } = planned;
      const path = deserializePath(pathData) ?? [];
      const title = toSanitizedLine(`${object.kind} ${object.name}`);
      if (snapshot !== undefined && "live" in snapshot.live)
        return buildLiveObjectResponse(
          { ...snapshot, live: snapshot.live },
          { id: getViewObjectId(object), path, manager },
          plan?.masking,
        );
      // An object that the unit deletes has no manifest and so no snapshot: print its live state without owner
      // comments.
      const printedLive = printBeforeAndAfter(states)?.before;
      const liveDocument = printedLive && {
        text: printedLive.text,
        line: printedLive.findLineOfField(path),
        folded: [],
      };
      return liveDocument === undefined
        ? { problem: `${title} is too large to show` }
        : { id: getViewObjectId(object), title, ...liveDocument };
    },
  );
  handleRequest(
    context,
    checkWorkspaceRequest,
    "stopped early, so the results are incomplete",
    async (session, { uris }, token) => {
      const abortController = new AbortController();
      token.onCancellationRequested(() => abortController.abort());
      const onProgress = (done: number, total: number): void =>
        void connection
          .sendNotification(checkProgressNotification, { done, total })
          .catch(() => abortController.abort());
      const plans = await getStore(session).check.run(toFilePaths(uris), {
        signal: abortController.signal,
        onProgress,
      });
      if (token.isCancellationRequested)
        return `cancelled after ${formatCount(plans.length, "check")}, so the results are incomplete`;
      return formatCounts(plans);
    },
  );
}

function formatCounts(plans: readonly Plan[]): string {
  return formatActionCounts(getVerdict(plans).counts) || "no Kubernetes objects found";
}

/**
 * Builds a key to deduplicate findings. For a rendered unit, `scope` is the unit's name, since the same finding may be
 * shown in any of the unit's files. For a file that is applied as written, `scope` is the file's path.
 */
function getFindingKey(finding: Finding, scope: string | undefined): string {
  return JSON.stringify([scope, finding.object && getViewObjectId(finding.object), getViewFindingId(finding)]);
}

/**
 * The row that the view shows if its tree could not be built. An empty view would suggest that there is nothing to
 * report.
 */
const requestFailedNode: OwnershipTreeNode = {
  id: "gap",
  kind: "note",
  label: "Not checked",
  description: requestFailed.problem,
  outcome: "notChecked",
};
