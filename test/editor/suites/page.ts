/**
 * Actions on the page that shows the editor. The suite runs inside of that editor, so it asks the runner to do them.
 */
import { env } from "node:process";

/** How long something is waited for, in ms. It is long because it only matters where a test fails. */
export const patience: number = Number(env.EDITOR_TEST_PATIENCE_MS ?? 60_000);

/** The text of our item in the status bar, "" if there is none. */
export const statusBar = (): Promise<string> => ask("statusBar").then(String);

/**
 * Waits until the editors have stopped moving. VS Code draws lenses and looks for code actions at least 250 ms after a
 * change. Until then a click may miss its lens, and the shift or the lookup closes a hover or the quick fix menu.
 */
export const standsStill = (milliseconds = 450): Promise<unknown> => ask("standsStill", String(milliseconds));

/** Presses keys as Playwright names them, one combination after the other. */
export async function press(...combinations: readonly string[]): Promise<void> {
  for (const keys of combinations) await ask("press", keys);
}

/** Types a text into what has the focus. */
export const type = (text: string): Promise<unknown> => ask("type", text);

/** Waits until the page shows an element with a text. */
export const shows = (selector: string, text: string): Promise<unknown> =>
  ask("shows", selector, text, String(patience));

/** Waits until the page no longer shows an element with a text. */
export const hides = (selector: string, text: string): Promise<unknown> =>
  ask("hides", selector, text, String(patience));

/** The texts of all elements of a selector. */
export const textsOf = (selector: string): Promise<string[]> => ask("textsOf", selector) as Promise<string[]>;

/** Waits for an element that contains `text`, and returns its whole text. */
export const textOf = (selector: string, text: string): Promise<string> =>
  ask("textOf", selector, text, String(patience)).then(String);

export const click = (selector: string, text: string): Promise<unknown> =>
  ask("click", selector, text, String(patience));

/** Puts the mouse on the first element with a text. */
export const hoverOver = (selector: string, text: string): Promise<unknown> =>
  ask("hoverOver", selector, text, String(patience));

/** Like `shows`, `textsOf` and `click`, inside of the extension's web view. */
export const showsInWebView = (selector: string, text: string): Promise<unknown> =>
  ask("showsInWebView", selector, text, String(patience));
export const textsInWebView = (selector: string): Promise<string[]> =>
  ask("textsInWebView", selector) as Promise<string[]>;
export const clickInWebView = (selector: string, text: string): Promise<unknown> =>
  ask("clickInWebView", selector, text, String(patience));

/** The size of an element of the web view, and that of its content, in pixels. */
export const measureInWebView = (selector: string): Promise<ElementSize> =>
  ask("measureInWebView", selector) as Promise<ElementSize>;

type ElementSize = Readonly<Record<"width" | "height" | "scrollWidth" | "scrollHeight", number>>;

export const sizeWindow = (width: number, height: number): Promise<unknown> =>
  ask("sizeWindow", String(width), String(height));

/** Saves a screenshot under out/screenshots. */
export const picture = (name: string): Promise<unknown> => ask("picture", name);

/** The text of all web views, such as a rendered page. */
export const webViewText = (): Promise<string> => ask("webViewText").then(String);

/** The texts that decorations add to lines. They are CSS content, which no selector finds. */
export const decorationTexts = (): Promise<string> => ask("decorationTexts").then(String);

/** The rows of lenses on screen that reach beyond their editor's text area. */
export const cutOffLenses = (): Promise<string[]> => ask("cutOffLenses") as Promise<string[]>;

/** The descriptions of pictures that did not load. */
export const brokenPictures = (): Promise<string[]> => ask("brokenPictures") as Promise<string[]>;

/** Paths that were requested from the runner's fake API server. */
export const clusterRequests = (): Promise<string[]> => ask("clusterRequests") as Promise<string[]>;

/** Stops the real API server of this launch, and starts it again. */
export const serverLeaves = (): Promise<unknown> => ask("serverLeaves");
export const serverReturns = (): Promise<unknown> => ask("serverReturns");

/** Lets the relay in front of this launch's API server go silent, or pass bytes again. */
export const setRelayFrozen = (isFrozen: boolean): Promise<unknown> => ask(isFrozen ? "freezeRelay" : "resumeRelay");

/** Applies a file to a new API server, and returns the created object as JSON. */
export const createInEmptyCluster = (file: string): Promise<string> => ask("createInEmptyCluster", file).then(String);

/** Prints a line in the runner's output. */
export const note = (text: string): Promise<unknown> => ask("note", text);

export const report = (name: string, milliseconds: number, failure: string): Promise<unknown> =>
  ask("report", name, String(milliseconds), failure);

/** Tells the runner that all tests ran, or with a text that the suite failed to run. */
export const ended = (failure: string): Promise<unknown> => ask("ended", failure);

async function ask(...call: readonly string[]): Promise<unknown> {
  const response = await fetch(env.EDITOR_TEST_BRIDGE ?? "", { method: "POST", body: JSON.stringify(call) });
  const answer: unknown = await response.json();
  if (!response.ok) throw new Error(`${call.join(" ")}: ${answer}`);
  return answer;
}
