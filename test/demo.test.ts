import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import { beforeAll, describe, expect, test } from "vitest";

const root = path.resolve(import.meta.dirname, "..");
let output = "";

beforeAll(async () => {
  // Clears NO_COLOR, and passes on no proxy, since the demo must work without a network.
  const env = { PATH: process.env.PATH ?? "", HOME: "/nonexistent" };
  output = (await promisify(execFile)(process.execPath, ["scripts/demo.ts"], { cwd: root, env })).stdout;
});

describe("npm run demo", () => {
  test("shows owners, conflicts, fixed files and the VS Code instructions, in that order", () => {
    const parts = [
      "1. Who sets what",
      "examples/shop/storefront.yaml:3:1",
      "the HPA",
      "2. Will the apply work?",
      "Deployment storefront · pods restart",
      "conflicts with the HPA",
      `${path.normalize("examples/shop/storefront.yaml")}:11`,
      "will fail: 6 conflicts.",
      "To choose: kubectl ownership resolve",
      "3. Resolve it",
      "-  replicas: 2 # before the HPA came",
      "+        - key: example.dev/pool",
      "Apply once with --force-conflicts",
      "The apply will then succeed",
      "4. In VS Code",
      "Open Sample",
    ];
    let from = 0;
    for (const part of parts) {
      expect(output.slice(from)).toContain(part);
      from = output.indexOf(part, from) + part.length;
    }
  });

  test("its fixes keep intentional values: the image, log level and rules", () => {
    const [, changes = ""] = output.split("3. Resolve it");
    expect(changes.match(/^- .*/gm)).toEqual([
      "-      caBundle: Cg== # a placeholder: the CA injector fills it in",
      "-  replicas: 2 # before the HPA came",
    ]);
  });

  test("prints no colour into a pipe", () => {
    expect(output).not.toContain("\u001b[");
  });
});
