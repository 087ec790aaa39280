/** A minimal test runner for the extension host of a real editor. */
import { performance } from "node:perf_hooks";
import { env } from "node:process";
import { commands, ViewColumn, window, workspace } from "vscode";
import { patience, picture, report } from "./page.ts";

/** Longer than one step may take. */
const testMs = 180_000;

/** The names of the tests to run. */
const wanted = new RegExp(env.EDITOR_TEST_STEPS ?? "");

export type Tests = Readonly<Record<string, () => Promise<void>>>;

/** Runs the tests one after the other. All editors are closed before each. */
export function suite(tests: Tests): () => Promise<void> {
  return async () => {
    for (const [name, test] of Object.entries(tests)) {
      if (!wanted.test(name)) continue;
      const start = performance.now();
      // Closing is under the test's time limit too, since it waits for an answer if a file is unsaved.
      const failure = await failureOf(async () => {
        await commands.executeCommand("workbench.action.closeQuickOpen");
        await commands.executeCommand("workbench.action.closeAllEditors");
        await test();
      });
      if (failure !== "") await picture(`failed ${name}`.replaceAll(/\W+/g, "-"));
      await report(name, Math.round(performance.now() - start), failure);
      await revertAll();
    }
  };
}

/**
 * Waits for a state: polls `probe` until it neither throws nor returns false. A probe only looks, so that no lost
 * action is repeated.
 */
export async function eventually<T>(what: string, probe: () => T | Promise<T>): Promise<Exclude<T, false>> {
  const milliseconds = patience;
  const end = performance.now() + milliseconds;
  let last = "";
  while (performance.now() < end) {
    try {
      const found = await probe();
      if (found !== false) return found as Exclude<T, false>;
    } catch (error) {
      last = error instanceof Error ? error.message : String(error);
    }
    await sleep(50);
  }
  throw new Error(`waited ${milliseconds} ms for ${what}. ${last}`);
}

export const sleep = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds));

/** A fix leaves its files unsaved, also in background tabs, and closing those would ask. */
async function revertAll(): Promise<void> {
  // A settings file is dirty only while VS Code writes it.
  for (const document of workspace.textDocuments.filter(
    ({ isDirty, fileName }) => isDirty && !fileName.endsWith("settings.json"),
  )) {
    await window.showTextDocument(document, ViewColumn.One);
    await commands.executeCommand("workbench.action.revertAndCloseActiveEditor");
  }
}

async function failureOf(test: () => Promise<void>): Promise<string> {
  try {
    await Promise.race([test(), sleep(testMs).then(() => Promise.reject(new Error(`no end after ${testMs} ms`)))]);
    return "";
  } catch (error) {
    return error instanceof Error ? (error.stack ?? error.message) : String(error);
  }
}
