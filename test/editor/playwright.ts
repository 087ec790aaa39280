/**
 * The subset of playwright-core that the runner uses. It is installed beside the editor and not in the checkout, so its
 * own types aren't here.
 */
import { createRequire } from "node:module";

interface Patience {
  /** In ms. */
  readonly timeout: number;
}

export interface Locator {
  first(): Locator;
  contentFrame(): Frame;
  waitFor(options: Patience & { readonly state?: "visible" | "hidden" }): Promise<void>;
  textContent(options: Patience): Promise<string | null>;
  allInnerTexts(): Promise<string[]>;
  click(options: Patience): Promise<void>;
  hover(options: Patience): Promise<void>;
  evaluate(read: (element: Readonly<Record<string, unknown>>) => unknown): Promise<unknown>;
}

interface Frame {
  locator(selector: string, options?: { readonly hasText: string | RegExp }): Locator;
}

export interface Page extends Frame {
  readonly keyboard: { press(keys: string): Promise<void>; type(text: string): Promise<void> };
  readonly mouse: { move(x: number, y: number): Promise<void> };
  goto(url: string, options: Patience): Promise<unknown>;
  evaluate(script: string): Promise<string>;
  setViewportSize(size: { readonly width: number; readonly height: number }): Promise<void>;
  screenshot(options: { readonly path: string }): Promise<unknown>;
  /** The page and all that is embedded in it, such as web views. */
  frames(): readonly { evaluate(script: string): Promise<string> }[];
}

interface Browser {
  newPage(options: {
    readonly viewport: { readonly width: number; readonly height: number };
    readonly deviceScaleFactor: number;
    readonly permissions: readonly string[];
  }): Promise<Page>;
  close(): Promise<void>;
}

/** A desktop program made with Electron. */
interface DesktopApp {
  firstWindow(): Promise<Page>;
  close(): Promise<void>;
}

interface DesktopOptions {
  readonly executablePath: string;
  readonly args: readonly string[];
  readonly env: Readonly<NodeJS.ProcessEnv>;
}

interface Playwright {
  readonly chromium: {
    launch(options: { readonly executablePath: string; readonly args: readonly string[] }): Promise<Browser>;
  };
  readonly _electron: { launch(options: DesktopOptions): Promise<DesktopApp> };
}

/** Debian's Chromium, headless. */
export function launchChromium(harness: string): Promise<Browser> {
  const quiet = ["--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"];
  return playwright(harness).chromium.launch({
    executablePath: "/usr/bin/chromium",
    args: ["--no-sandbox", "--disable-gpu", "--disable-quic", ...quiet],
  });
}

export function launchDesktop(harness: string, options: DesktopOptions): Promise<DesktopApp> {
  return playwright(harness)._electron.launch(options);
}

/** The playwright-core that setup.sh installed into a folder. */
function playwright(harness: string): Playwright {
  return createRequire(`${harness}/`)("playwright-core") as Playwright;
}
