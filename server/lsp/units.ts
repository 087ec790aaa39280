/** Answers the requests of the Field Ownership view, of Check Workspace, and for findings in closed files. */
import type { CancellationToken } from "vscode-languageserver";
import { pathFromData } from "../../shared/fieldpath/pathElement.ts";
import type { LiveObjectAnswer } from "../../shared/messages.ts";
import { formatCount, toOneLine } from "../../shared/ownership/words.ts";
import type { PreviewTarget } from "../../shared/protocol/preview.ts";
import {
  type CheckProgress,
  checkProgressNotification,
  type OpenFilesParams,
  type PlannedLiveObjectParams,
  type TreeNode,
  type UnitProblem,
} from "../../shared/protocol/units.ts";
import { printStates } from "../features/stateDiff.ts";
import type { PlannedFinding } from "../model/plan.ts";
import type { LocatedFinding, Session } from "../model/session.ts";
import { countActions, describeActions } from "../plan/summary.ts";
import { listShownFindings } from "../views/findings.ts";
import { identifyFinding, identifyObject, toFileLocation } from "../views/identity.ts";
import { presentLiveObject } from "../views/liveObject.ts";
import { buildManagerTree } from "../views/managerTree.ts";
import { type PreviewedObject, requestDetails, selectObjects } from "../views/preview.ts";
import { buildUnitTree } from "../views/unitTree.ts";
import { toFilePath } from "./editorSettings.ts";
import type { FeatureContext } from "./feature.ts";
import type { PlanStore } from "./planStore.ts";

export interface UnitHandlers {
  listUnits(params: OpenFilesParams): Promise<readonly TreeNode[]>;
  listManagers(target: PreviewTarget): Promise<readonly TreeNode[]>;
  listProblems(params: OpenFilesParams): Promise<readonly UnitProblem[]>;
  printLiveObject(params: PlannedLiveObjectParams): Promise<LiveObjectAnswer>;
  checkWorkspace(uris: readonly string[], token: CancellationToken): Promise<string>;
}

export function createUnitHandlers(session: Session, store: PlanStore, { connection, client }: FeatureContext): UnitHandlers {
  async function planObject(target: PreviewTarget): Promise<PreviewedObject | undefined> {
    const plans = await store.planCached(target, { ...requestDetails([target.object ?? ""]), fixes: false, locations: true });
    return selectObjects(plans, target)[0];
  }

  return {
    listUnits: async ({ tabs, previewed }) => buildUnitTree(await store.listResults([...tabs, ...previewed])),
    async listManagers(target) {
      const found = await planObject(target);
      return found === undefined ? [] : buildManagerTree(found.plan, found.planned, target);
    },
    async listProblems({ tabs, previewed }) {
      const results = await store.listResults([...tabs, ...previewed]);
      const pulled = new Set<string>();
      for (const uri of tabs) {
        for (const finding of await session.getDiagnostics(uri))
          pulled.add(getFindingKey(finding, finding.unitName ?? toFilePath(uri) ?? uri));
      }
      return results
        .flatMap(({ parts }) => parts)
        .flatMap(({ plan }) =>
          listShownFindings(plan)
            .filter((finding) => ![finding.unitName, finding.file].some((scope) => pulled.has(getFindingKey(finding, scope))))
            .map((finding): UnitProblem => {
              const { code, severity, message } = finding;
              const page = client.getRuleDocsUrl(code);
              return { ...toFileLocation(plan, finding), code, severity, message: toOneLine(message), ...(page !== undefined && { page }) };
            }),
        );
    },
    async printLiveObject({ path: data = [], manager, ...target }) {
      const planned = (await planObject(target))?.planned;
      if (planned?.states?.before === undefined) return { problem: "The live object is not available" };
      const { snapshot, states, object } = planned;
      const [path, title] = [pathFromData(data) ?? [], toOneLine(`${object.kind} ${object.name}`)];
      if (snapshot !== undefined && "live" in snapshot.live)
        return presentLiveObject({ ...snapshot, live: snapshot.live }, identifyObject(object), path, manager);
      // An object that the unit deletes has no manifest, and so no snapshot.
      const plain = printStates(states)?.before;
      const shown = plain && { text: plain.text, line: plain.lineOf(path), folded: [] };
      return shown === undefined ? { problem: `${title} is too large to show` } : { id: identifyObject(object), title, ...shown };
    },
    async checkWorkspace(uris, token) {
      const cancel = new AbortController();
      token.onCancellationRequested(() => cancel.abort());
      const onProgress = (done: number, total: number): void =>
        void connection.sendNotification(checkProgressNotification, { done, total } satisfies CheckProgress).catch(() => cancel.abort());
      const files = uris.flatMap((uri) => toFilePath(uri) ?? []);
      const plans = await store.check(files, { signal: cancel.signal, onProgress });
      if (token.isCancellationRequested) return `cancelled after ${formatCount(plans.length, "unit")}, so the results are incomplete`;
      return describeActions(countActions(plans)) || "no Kubernetes objects found";
    },
  };
}

/** `scope`: the rendered unit, in any of whose files the finding may be shown; or the file, if it is applied as written. */
function getFindingKey(finding: LocatedFinding | PlannedFinding, scope: string | undefined): string {
  return JSON.stringify([scope, identifyObject(finding.object), identifyFinding(finding)]);
}
