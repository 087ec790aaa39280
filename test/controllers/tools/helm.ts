/** `helm upgrade --install`, by Helm 3 or Helm 4. */
import { join } from "node:path";
import { runProgram } from "../../cluster/runProgram.ts";
import { withFiles } from "../folders.ts";
import { applicationSteps } from "../generate/applicationSteps.ts";
import { chartSteps } from "../generate/chartSteps.ts";
import { helm4Steps, helmSteps } from "../generate/helmSteps.ts";
import { printChart, printYaml } from "../generate/print.ts";
import type { Programs, Tool } from "../model.ts";
import { mapConcurrently, runInstallScript } from "../processes.ts";

/** TEST_HELM_BIN may name a folder with other versions of helm3 and helm4. */
export function findHelmPrograms(): Programs {
  const folder = process.env.TEST_HELM_BIN ?? runInstallScript("cluster/deployers/build.sh");
  return { helm3: join(folder, "helm3"), helm4: join(folder, "helm4") };
}

export function createHelmTool(name: "helm3" | "helm4"): Tool {
  return {
    name,
    renderer: name,
    steps: [...applicationSteps, ...chartSteps, ...helmSteps, ...(name === "helm4" ? helm4Steps : [])],
    findPrograms: findHelmPrograms,
    print(draft) {
      const { flags, checkFlags, program = name } = draft.helm;
      const shared = ["--namespace", draft.namespace, "--values", "prod.yaml"];
      const ourFlags = [...new Set(flags)].map((flag) => flag.replace("=true", ""));
      return {
        files: { ...printChart("chart", draft), "prod.yaml": printYaml(draft.overrides) },
        namespace: draft.namespace,
        checkArguments: ["--helm", "chart", "--release", "shop", ...shared, ...ourFlags, ...checkFlags],
        command: [program, "upgrade", "--install", "--create-namespace", "shop", "./chart", ...shared, ...flags],
      };
    },
    start: async (cluster, programs) => ({
      async deploy(scenarios, commit) {
        const environment = { HOME: cluster.folder, KUBECONFIG: cluster.kubeconfig };
        const results = await mapConcurrently(scenarios, async (scenario) => {
          const { files, command = [] } = scenario[commit];
          const [program = "", ...args] = command;
          // Helm names its field manager after the program.
          const { code, stderr } = await withFiles(files, (folder) =>
            runProgram(programs[program] ?? program, args, { folder, environment, name: "helm" }),
          );
          return [
            scenario.id,
            { errors: code === 0 ? [] : [stderr.slice(Math.max(0, stderr.indexOf("Error: "))).trim()] },
          ] as const;
        });
        return new Map(results);
      },
      stop: async () => undefined,
    }),
  };
}
