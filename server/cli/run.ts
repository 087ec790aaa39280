/** The command line as a function: arguments and an environment in, an exit code out. */
import { readArguments } from "./arguments.ts";
import { check } from "./commands/check.ts";
import { explainWrite } from "./commands/explainWrite.ts";
import { migrate } from "./commands/migrate.ts";
import { type Environment, exitCodes } from "./model.ts";
import { printLine } from "./printable.ts";

/** Runs one command line to its end. Whatever the input, the answer is an exit code; only a bug of ours throws. */
export async function run(args: readonly string[], environment: Environment): Promise<number> {
  const command = readArguments(args);
  switch (command.kind) {
    case "check":
      return check(command.options, environment);
    case "migrate":
      return migrate(command.options, environment);
    case "explain-write":
      return explainWrite(command.options, environment);
    case "help":
      environment.stdout(usage);
      return exitCodes.clean;
    case "version":
      environment.stdout(`kubectl-ownership ${environment.version()}\n`);
      return exitCodes.clean;
    case "wrong":
      for (const line of [`error: ${command.message}`, 'See "kubectl-ownership --help".']) printLine(environment.stderr, line);
      return exitCodes.usage;
  }
}

/** What `--help` prints. */
const usage = `Tells whether an apply will work, before you apply: what would change, and which fields others set.

Usage:
  kubectl-ownership check -f FILE|FOLDER|-... [flags]     (or: kubectl ownership check ...)
  kubectl-ownership migrate -f FILE|FOLDER|-... [flags]   what will go when objects of kubectl apply or Helm 3 move to
                                                          server-side apply, and the commands that move them
  kubectl-ownership explain-write TYPE/NAME [flags]       what an edit or a controller's write will do, and to whose fields

What to check:
  -f, --filename FILE      a manifest, a folder of manifests (*.yaml, *.yml, *.json) or - for stdin; may be given more than once
  -R, --recursive          folders below the given ones too
  -k, --kustomize FOLDER   what a kustomization makes; findings stand where a value is written
      --helm CHART         what Helm makes of a chart: your own helm renders a copy of the folder

The release (--helm):
      --values FILE        its values; may be given more than once
      --set KEY=VALUE      as Helm takes it, and so are --set-string, --set-json, --set-literal, --kube-version and -a, --api-versions
      --release NAME       its name; without it the chart's folder names it, or the objects in the cluster do

What to compare with (without a flag: the cluster of your current context):
      --context NAME       another context of the kubeconfig
      --use-file-context   the contexts that .field-ownership.yaml names
      --kubeconfig FILE    another kubeconfig
  -n, --namespace NAME     namespace of objects that name none
      --live FILE|FOLDER   saved live objects instead of a cluster (kubectl get ... -o yaml --show-managed-fields)
      --crds FILE|FOLDER   CustomResourceDefinitions of custom kinds that no cluster can describe; may be given more than once
      --verify             also ask the cluster, by an apply with --dry-run=server: it changes nothing, but needs the right to patch

How you apply (without a flag: found out for each object, and said on stderr):
      --field-manager NAME the name that you apply under
      --apply-with WAY     of check: server-side, client-side (plain kubectl apply) or helm3
      --released FILE      of check: what Helm 3 released last (helm get manifest NAME); without it that is guessed
      --read-release       of check: read that from the Secret in which Helm keeps the release; nothing else of it is used
      --force-conflicts    you apply with --force-conflicts

What is written (explain-write):
  -p, --patch TEXT         a patch; or --patch-file FILE, or --replace-file FILE for a whole object (PUT)
      --type TYPE          of the patch: strategic (default), merge, json or apply
      --subresource NAME   status or scale
      --field-manager NAME who writes it; of a program that gives no such name: --user-agent TEXT

What to answer:
  -o, --output text|json   text with the lines concerned, or one JSON document
      --color WHEN         auto (default), always, never
      --strict             exit 1 also where an object could not be checked
      --undo FILE          of migrate: where the commands that undo it are written (undo-migration.sh)
  -h, --help               this text
      --version            the version

The nearest .field-ownership.yaml above a file may say the namespace, who applies it and, with --use-file-context, the
context. Flags win over it.

Exit codes:
  0  nothing stands in the way of the apply, as far as it could be checked
  1  an apply will fail, or a finding has the severity error (with --strict: or an object could not be checked);
     of migrate: an apply will fail, or a field goes; of explain-write: the write will fail
  2  wrong usage, or a file that can't be read
  3  the cluster can't be reached
  70 a fault of this program        74 the output can't be written

Nothing is ever written to the cluster.
`;
