/**
 * Wraps a session, so that a file's lens, status, hover and menu ask how it is deployed where a guess would decide its
 * verdict. An answer is an entry of `.field-ownership.yaml`, and takes effect only once the user has saved it by a click.
 *
 * This is the folder's main file. `scripts` finds the deploy commands of the workspace, `deployments.ts` works out what
 * each deploys, and `questions.ts` tests that against the cluster. `releaseMatches.ts` needs no command: it compares
 * values files with what the releases have stored.
 *
 * Invariant: findings and hovers never wait for a question. Lenses and the status do, since they would show the guess.
 */

import type { PastedCommandResponse, StatusBarState } from "../../../shared/messages.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import type { LensStep, LocatedLens, ProposalLink } from "../../applyPlan/types/public.ts";
import { projectConfigName } from "../../io/files/public.ts";
import { needsHelmReleaseChoice } from "../queries/unitStatus.ts";
import type { Session } from "../session/model.ts";
import type { SetupQuestion } from "./model.ts";
import { foldRivalFindings } from "./overlayQuestions.ts";
import { createSetupQuestions } from "./questions.ts";
import { findScriptKind } from "./scripts/fileNames.ts";
import { hasOnlyUnreadableReleases } from "./unreadableReleases.ts";

export function withSetupQuestions(session: Session, context: QueryContext): Session {
  const questions = createSetupQuestions(context);
  /** Typing alone does not outdate these, so that the status costs a keystroke nothing. */
  const askingByUri = new Map<string, Promise<SetupQuestion | undefined>>();
  const lastQuestionsByUri = new Map<string, SetupQuestion | undefined>();
  const listeners = new Set<Parameters<Session["onRefresh"]>[0]>();

  function getQuestion(uri: string): Promise<SetupQuestion | undefined> {
    return getOrCompute(askingByUri, uri, async () => {
      const question = await context.withFile(uri, undefined, questions.ask);
      if (context.sources.openFiles.get(uri) !== undefined) lastQuestionsByUri.set(uri, question);
      return question;
    });
  }

  /** A file without a release has no object whose lens would offer to connect, and only the cluster can propose one. */
  async function needsClusterToAsk(uri: string): Promise<boolean> {
    const file = context.sources.openFiles.get(uri);
    if (file === undefined || !(needsHelmReleaseChoice(context, file) || hasOnlyUnreadableReleases(context, file)))
      return false;
    const target = await session.getTarget(uri);
    return (
      "connected" in target &&
      (!target.connected || target.needsReleaseConsent === true) &&
      session.settings()["cluster.connect"] !== "off"
    );
  }

  function announce(uris: readonly string[]): void {
    for (const uri of uris) askingByUri.delete(uri);
    for (const listener of listeners) listener(uris);
  }
  session.onRefresh(announce);
  session.onKubeconfigChange(questions.forgetCluster);

  /** Passes on a change of the cluster that is read. */
  const andForgetCluster =
    <Args extends readonly unknown[]>(tell: (...args: Args) => void) =>
    (...args: Args): void => {
      questions.forgetCluster();
      tell(...args);
      announce([...lastQuestionsByUri.keys()]);
    };

  return {
    ...session,
    onRefresh(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    async getDiagnostics(uri) {
      const findings = await session.getDiagnostics(uri);
      const file = context.sources.openFiles.get(uri);
      return file === undefined ? findings : foldRivalFindings(context, file, findings);
    },
    async getLenses(uri) {
      const question = await getQuestion(uri);
      const lenses = await session.getLenses(uri);
      if (question === undefined) return (await needsClusterToAsk(uri)) ? lenses.map(addConnectStep) : lenses;
      return [toLens(question), ...keepVerdicts(question, lenses)];
    },
    async getStatus(uri) {
      const status = await session.getStatus(uri);
      if (status?.icon === "checking") return status;
      const question = await getQuestion(uri);
      const keepsFailure = question?.condition !== undefined;
      const isHarmKept = status?.icon === "dataLoss" || (status?.icon === "fails" && keepsFailure);
      return question === undefined || question.keepsVerdict || isHarmKept ? status : toStatus(question);
    },
    async hoverAt(uri, offset) {
      const hover = await session.hoverAt(uri, offset);
      const question = lastQuestionsByUri.get(uri);
      return hover && question && !question.keepsVerdict
        ? { ...hover, question: { title: question.title, link: toLink(question) } }
        : hover;
    },
    async menuAt(uri, offset) {
      const menu = await session.menuAt(uri, offset);
      const question = await getQuestion(uri);
      return menu && question ? { ...menu, proposals: question.proposals } : menu;
    },
    listHelmReleases: (uri) => context.withFile(uri, [], questions.listReleases),
    readPastedCommand: (uri, text) =>
      context.withFile<PastedCommandResponse>(uri, { problem: "the file is no longer open" }, (file) =>
        questions.readPastedCommand(file, text),
      ),
    filesChanged(changedPaths) {
      session.filesChanged(changedPaths);
      // A hover must not repeat a question that was just answered.
      if (changedPaths?.some((file) => file.endsWith(projectConfigName)))
        for (const uri of lastQuestionsByUri.keys()) lastQuestionsByUri.set(uri, undefined);
      if (changedPaths?.some((file) => findScriptKind(file) !== undefined) === false) return askingByUri.clear();
      questions.forgetCommands();
      announce([...lastQuestionsByUri.keys()]);
    },
    close(uri) {
      session.close(uri);
      askingByUri.delete(uri);
      lastQuestionsByUri.delete(uri);
    },
    connect: andForgetCluster(session.connect),
    configure: andForgetCluster(session.configure),
    setContextOverrides: andForgetCluster(session.setContextOverrides),
    markWorkspaceTrusted: andForgetCluster(session.markWorkspaceTrusted),
    refresh: andForgetCluster(() => {
      questions.forgetCommands();
      session.refresh();
    }),
  };
}

function keepVerdicts(
  { condition, keepsVerdict }: SetupQuestion,
  lenses: readonly LocatedLens[],
): readonly LocatedLens[] {
  if (condition === undefined) return keepsVerdict ? lenses : [];
  return lenses.map((lens) => ({ ...lens, title: `${condition}: ${lens.title}` }));
}

function addConnectStep(lens: LocatedLens): LocatedLens {
  return { ...lens, steps: [{ title: "Connect…", runs: "connect" }] };
}

function toLink({ acceptLabel, proposals: [first] }: SetupQuestion): ProposalLink | undefined {
  return acceptLabel === undefined || first === undefined ? undefined : { title: acceptLabel, entry: first.entry };
}

const maxAnswersInLens = 4;

function toLens(question: SetupQuestion): LocatedLens {
  const link = toLink(question);
  const opens = question.subject === "the release" ? "releases" : "menu";
  const other: LensStep = { title: link === undefined ? "Choose…" : "Other…", runs: opens };
  const answers = question.proposals.flatMap(({ label, entry }) =>
    label === undefined ? [] : { title: label, entry },
  );
  const hasAllAnswers = answers.length > 0 && answers.length <= maxAnswersInLens;
  const links = link ? [link] : hasAllAnswers ? answers : [];
  const steps = [...links.map((one): LensStep => ({ ...one, runs: "useProposal" })), ...(hasAllAnswers ? [] : [other])];
  return { range: { start: 0, end: 0 }, title: question.title, opens, steps };
}

function toStatus({ title, subject }: SetupQuestion): StatusBarState {
  return {
    icon: "question",
    text: `not checked: choose ${subject}`,
    tooltip: `${toSanitizedLine(title)}\nClick to choose. Your choice is saved in .field-ownership.yaml`,
    needsChoice: true,
  };
}
