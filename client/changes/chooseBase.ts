/** The "Choose Base Branch…" command: sets the branch that the user's changes are compared with. */
import * as vscode from "vscode";
import { findChangeBase, listBranches } from "../../shared/changeBase.ts";
import { escapeUiText } from "../plainText.ts";
import { pickAndRun, type QuickPickRow } from "../quickPick.ts";
import { getChangesSettings, requireRepositories } from "./repositories.ts";

export const chooseBaseCommand = "fieldOwnership.chooseBase";

const title = "Compare your changes with which branch? The choice is saved in the workspace settings";

export function registerChooseBase(): vscode.Disposable {
  return vscode.commands.registerCommand(chooseBaseCommand, chooseBase);
}

async function chooseBase(): Promise<void> {
  const repositories = await requireRepositories();
  if (repositories.length === 0) return;
  const [bases, branches] = await Promise.all([
    Promise.all(repositories.map(({ git }) => findChangeBase(git))),
    Promise.all(repositories.map(({ git }) => listBranches(git))),
  ]);
  const chosenBase = getChangesSettings().get("base", "");
  const createRow = (base: string, label: string, note = ""): QuickPickRow => ({
    label: escapeUiText(label),
    description: escapeUiText([note, base === chosenBase ? "current" : ""].filter(Boolean).join(" · ")),
    run: () => saveBase(base),
  });
  const branchNames = branches
    .flat()
    .filter(({ isCurrent, target }) => !isCurrent && target === "")
    .map(({ name }) => name);
  await pickAndRun(title, [
    createRow("", "Automatic", [...new Set(bases.map((base) => base?.ref))].join(", ")),
    ...[...new Set(branchNames)].map((name) => createRow(name, name)),
    createRow("HEAD", "HEAD", "only what is not committed"),
    { label: "A tag or a commit…", run: askForRevision },
  ]);
}

async function askForRevision(): Promise<void> {
  const revision = await vscode.window.showInputBox({ title, prompt: "A revision, such as v1.4.0 or HEAD~3" });
  if (revision !== undefined) await saveBase(revision.trim());
}

/** Saves the base in the workspace settings, or removes the workspace value if it equals the user-level setting. */
function saveBase(base: string): Thenable<void> {
  const settings = getChangesSettings();
  const inheritedBase = settings.inspect<string>("base")?.globalValue ?? "";
  return settings.update("base", base === inheritedBase ? undefined : base, vscode.ConfigurationTarget.Workspace);
}
