/** A minimal test runner for the extension host of a real editor. */
import { performance } from "node:perf_hooks";
import { commands } from "vscode";
import { patience, picture, report } from "./page.ts";

/** Longer than one step may take. */
const testMs = 180_000;

export type Tests = Readonly<Record<string, () => Promise<void>>>;

/** Runs the tests one after the other. All editors are closed before each. */
export function suite(tests: Tests): () => Promise<void> {
  return async () => {
    for (const [name, test] of Object.entries(tests)) {
      await commands.executeCommand("workbench.action.closeAllEditors");
      const start = performance.now();
      const failure = await failureOf(test);
      if (failure !== "") await picture(`failed ${name}`.replaceAll(/\W+/g, "-"));
      await report(name, Math.round(performance.now() - start), failure);
      await commands.executeCommand("workbench.action.files.revert");
    }
  };
}

/** Polls `probe` until it neither throws (for example a failed assertion) nor returns false. */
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

export const sleep = (milliseconds: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, milliseconds));

async function failureOf(test: () => Promise<void>): Promise<string> {
  try {
    await Promise.race([test(), sleep(testMs).then(() => Promise.reject(new Error(`no end after ${testMs} ms`)))]);
    return "";
  } catch (error) {
    return error instanceof Error ? (error.stack ?? error.message) : String(error);
  }
}
