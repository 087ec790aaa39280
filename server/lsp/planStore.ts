/** The plans behind the editor's views: those of open files, and those of the last workspace check. */
import { setImmediate } from "node:timers/promises";
import type { TextDocument } from "vscode-languageserver-textdocument";
import type { PreviewTarget } from "../../shared/protocol/preview.ts";
import { type ApplyUnit, createFilesUnit } from "../deployers/applyUnit.ts";
import { getErrorCode, readRegularFile } from "../files/regularFile.ts";
import { decodeText } from "../files/textEncoding.ts";
import type { NamedText, Plan, PlanOptions } from "../model/plan.ts";
import type { Session } from "../model/session.ts";
import { assemblePlan } from "../plan/fragment.ts";
import { identifyObject } from "../views/identity.ts";
import { coversFile, mergeResults, type SourcedPlan, type UnitResult } from "../views/unitResults.ts";
import { toFilePath } from "./editorSettings.ts";
import type { FeatureContext } from "./feature.ts";

export interface PlanStore {
  /** Replaces the results of the last check. Each plan is available as soon as it is made. */
  check(files: readonly string[], options: PlanOptions): Promise<readonly Plan[]>;
  /** Plans the units of these files without keeping the results. */
  scan(files: readonly string[], options: PlanOptions): AsyncIterable<Plan>;
  /** The checked units and the units of these open files. */
  listResults(uris: readonly string[]): Promise<readonly UnitResult[]>;
  /** Fresh plans of a target. `chooseOptions` gets plans without details, and says which details are needed. */
  plan(target: PreviewTarget, chooseOptions: (outline: readonly Plan[]) => PlanOptions): Promise<readonly Plan[]>;
  /** Like `plan`, for one object, without rendering a closed unit again each time the tree is refreshed. */
  planCached(target: PreviewTarget, options: PlanOptions): Promise<readonly Plan[]>;
  /** Checked units that read these files are planned again before they are next listed. Returns whether there are any. */
  invalidate(files: readonly string[]): boolean;
  findOpen(file: string): TextDocument | undefined;
  /** The text in the editor, or else on disk. */
  readText(file: string): Promise<string>;
}

const maxFileBytes = 64 * 1024 * 1024;

export function createPlanStore(session: Session, { documents, follow }: FeatureContext): PlanStore {
  let checked = new Map<string, Plan>();
  const outdated = new Set<string>();
  const details = new WeakMap<Plan, Map<string | undefined, readonly Plan[]>>();
  let refreshing: Promise<unknown> = Promise.resolve();

  const indexOpen = (): ReadonlyMap<string, TextDocument> =>
    new Map([...documents].map(([uri, document]) => [toFilePath(uri) ?? uri, document]));
  const readText = async (file: string, open = indexOpen()): Promise<string> =>
    open.get(file)?.getText() ?? decodeText(await readRegularFile(file, maxFileBytes));

  /** A file that cannot be read becomes a unit that is not checked. */
  async function* analyze(files: readonly string[], only: ApplyUnit | undefined, options: PlanOptions): AsyncIterable<Plan> {
    const [open, inputs] = [indexOpen(), [] as NamedText[]];
    for (const file of files) {
      if (options.signal?.aborted) return;
      try {
        inputs.push({ name: file, path: file, text: await readText(file, open) });
      } catch (error) {
        const unit = only ?? createFilesUnit([file], file);
        const reason = `${file} cannot be read (${getErrorCode(error)})`;
        if (getErrorCode(error) !== "ENOENT") yield assemblePlan(unit, [{ gaps: [{ reason, ...unit.declaredAt }] }]);
      }
    }
    const service = session.createService();
    try {
      yield* service.analyze(await service.findUnits(inputs, { only, whole: true }), options);
    } finally {
      service.dispose();
    }
  }

  async function* scan(files: readonly string[], options: PlanOptions): AsyncIterable<Plan> {
    for await (const plan of files.length === 0 ? [] : analyze(files, undefined, options)) {
      yield plan;
      // Lets a cancellation and the editor's other requests in.
      await setImmediate();
    }
  }

  async function replan({ unit, texts }: Plan, options: PlanOptions): Promise<readonly Plan[]> {
    const open = indexOpen();
    const files = unit.source.kind === "files" ? unit.source.files : texts.files.filter((file) => open.has(file));
    // The plans after the first are those of the units that this one declares.
    for await (const plan of analyze(files, unit, options)) return [plan];
    return [];
  }

  async function refreshOutdated(): Promise<void> {
    const results = checked;
    for (const id of outdated) {
      outdated.delete(id);
      const old = results.get(id);
      for (const plan of old === undefined ? [] : await replan(old, {})) results.set(id, plan);
    }
  }

  async function planOpen({ uri, unit, object }: PreviewTarget, options: PlanOptions): Promise<readonly Plan[]> {
    follow(uri);
    const stored = object === undefined ? undefined : checked.get(unit ?? "");
    const plans = await session.getPlans(uri, options);
    return plans.filter((plan) => unit === undefined || plan.unit.id === unit || (stored !== undefined && coversFile(stored, plan)));
  }

  return {
    scan,
    readText,
    findOpen: (file) => indexOpen().get(file),
    async check(files, options) {
      const results = new Map<string, Plan>();
      checked = results;
      for await (const plan of scan(files, options)) results.set(plan.unit.id, plan);
      return [...results.values()];
    },
    async listResults(uris) {
      refreshing = refreshing.then(refreshOutdated, refreshOutdated);
      await refreshing;
      const plans: SourcedPlan[] = [];
      for (const uri of new Set(uris)) plans.push(...(await planOpen({ uri }, {})).map((plan) => ({ plan, uri })));
      const open = [...indexOpen()];
      const isCurrent = ({ texts }: Plan): boolean =>
        open.every(([file, document]) => !texts.files.includes(file) || texts.isCurrent(file, document.getText()));
      return mergeResults([...checked.values()], plans, isCurrent);
    },
    async plan(target, chooseOptions) {
      const outline = await planOpen(target, {});
      const stored = checked.get(target.unit ?? "");
      if (stored === undefined || covers(outline, target, stored)) return planOpen(target, chooseOptions(outline));
      return replan(stored, chooseOptions(target.object === undefined ? await replan(stored, {}) : [stored]));
    },
    async planCached(target, options) {
      const open = await planOpen(target, options);
      const stored = checked.get(target.unit ?? "");
      if (stored === undefined || covers(open, target, stored)) return open;
      const plans = details.get(stored)?.get(target.object) ?? (await replan(stored, options));
      details.set(stored, (details.get(stored) ?? new Map()).set(target.object, plans));
      return plans;
    },
    invalidate(files) {
      const changed = new Set(files);
      for (const [id, { texts }] of checked) if (texts.files.some((file) => changed.has(file))) outdated.add(id);
      return outdated.size > 0;
    },
  };
}

/** Whether an open file's plans have all that the target asks for. */
function covers(plans: readonly Plan[], { object }: PreviewTarget, { unit: { source } }: Plan): boolean {
  const isPart = plans.some(({ isPartial }) => isPartial) || (source.kind === "files" && source.files.length > 1);
  if (object === undefined && isPart) return false;
  const wanted = plans.flatMap(({ objects }) => objects).filter((one) => object === undefined || identifyObject(one.object) === object);
  return wanted.length > 0 && wanted.every(({ live }) => live?.state !== "pending");
}
