/**
 * The desktop VS Code of a version, downloaded by @vscode/test-electron. It needs a display: `xvfb-run` where there is
 * none.
 */
import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import path from "node:path";
import { type Editor, writeUserSettings } from "./editor.ts";
import { launchDesktop } from "./playwright.ts";

/** The subset of @vscode/test-electron that is used. Like playwright-core it is installed beside the checkout. */
interface TestElectron {
  downloadAndUnzipVSCode(options: { readonly version: string; readonly cachePath: string }): Promise<string>;
  resolveCliPathFromVSCodeExecutablePath(executable: string): string;
}

function loadTestElectron(harness: string): TestElectron {
  return createRequire(`${harness}/`)("@vscode/test-electron") as TestElectron;
}

/** Returns the path of the executable. A version is "1.105.0", "stable" or "insiders". */
export function downloadDesktop(harness: string, version: string): Promise<string> {
  return loadTestElectron(harness).downloadAndUnzipVSCode({ version, cachePath: path.join(harness, "versions") });
}

export function desktop(harness: string, executable: string): Editor {
  const folders = (data: string, extensions: string): string[] => [
    "--user-data-dir",
    data,
    "--extensions-dir",
    extensions,
  ];
  return {
    install: (vsix, data, extensions) => {
      const commandLine = loadTestElectron(harness).resolveCliPathFromVSCodeExecutablePath(executable);
      execFileSync(commandLine, [...folders(data, extensions), "--install-extension", vsix, "--force"], {
        stdio: ["ignore", "ignore", "inherit"],
      });
    },
    open: async ({ workspace, data, extensions, trusted, env, atEnd }) => {
      writeUserSettings(path.join(data, "User"));
      const app = await launchDesktop(harness, {
        executablePath: executable,
        args: [
          ...(workspace === undefined ? [] : [workspace]),
          ...folders(data, extensions),
          ...[
            "--skip-welcome",
            "--skip-release-notes",
            "--disable-telemetry",
            "--disable-updates",
            "--use-inmemory-secretstorage",
          ],
          ...["--force-disable-user-env", "--no-sandbox", "--disable-gpu"],
          ...(trusted ? ["--disable-workspace-trust"] : []),
        ],
        env: { ...process.env, ...env },
      });
      atEnd(() => app.close());
      return app.firstWindow();
    },
  };
}
