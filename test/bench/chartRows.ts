/** The command line on an untouched and on a contested release, against `helm upgrade --dry-run=server`. */
import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { type Row, readFlags } from "./figures.ts";
import { createOperatorChart, operatorValues } from "./operatorChart.ts";
import { type Bench, cli, measureInTurns, ratioRow } from "./plans.ts";

/**
 * Measures each chart in the folder of `--charts`, or else a generated one. `NAME.yaml` beside a chart holds its
 * values.
 */
export async function chartRows({ root, time, write }: Bench): Promise<readonly Row[]> {
  const { charts } = readFlags();
  if (charts === undefined)
    write({ ...createOperatorChart("charts/operator"), "charts/operator.yaml": operatorValues });
  const folder = path.resolve(charts ?? path.join(root, "charts"));
  const rows: Row[] = [];
  for (const name of readdirSync(folder).filter((entry) => existsSync(path.join(folder, entry, "Chart.yaml")))) {
    const chart = path.join(folder, name);
    const flags = ["-n", name, ...(existsSync(`${chart}.yaml`) ? ["--values", `${chart}.yaml`] : [])];
    await time(".", ["helm", "install", name, chart, ...flags, "--create-namespace", "--no-hooks"], /deployed/);
    const [ours = 0, helm = 0] = await measureInTurns(
      3,
      () => time(".", [...cli, "check", "--helm", chart, "--release", name, ...flags], /Nothing changes: \d+ object/),
      () => time(".", ["helm", "upgrade", name, chart, ...flags, "--dry-run=server"], /pending-upgrade/),
    );
    rows.push(ratioRow(`the untouched chart ${name} / helm upgrade --dry-run=server`, ours, helm, 0.7));
  }
  return charts === undefined ? [...rows, ...(await contestedChartRows(time))] : rows;
}

/** Measures the installed chart after four edits by hand. As public charts are, it is packed, with values in Git. */
async function contestedChartRows(time: Bench["time"]): Promise<readonly Row[]> {
  const run = (line: string, expected: RegExp) => time("charts", line.split(" "), expected);
  await run("helm package operator", /saved/);
  await run("git init", /Git/);
  await run("git add operator.yaml operator-1.0.0.tgz", /^/);
  await run(
    "git -c user.name=bench -c user.email=bench@example.org commit --date=2020-01-01T00:00 -m values",
    /values/,
  );
  const addFlag = [{ op: "add", path: "/spec/template/spec/containers/0/args/-", value: "--trace" }];
  for (const edit of [
    "set image deploy/operator-controller main=mirror.example.org/operator/controller:1.0.1",
    "set resources deploy/operator-controller --requests=cpu=50m",
    `patch deploy/operator-injector --type=json --patch=${JSON.stringify(addFlag)}`,
    "scale deploy/operator-webhook --replicas=3",
  ])
    await run(`kubectl ${edit} -n operator`, /deployment/);
  const flags = "-n operator --values operator.yaml";
  const runOurs = (command: string, expected: RegExp) =>
    time(
      "charts",
      [...cli, ...`${command} --helm operator-1.0.0.tgz --release operator ${flags}`.split(" ")],
      expected,
    );
  const [check = 0, resolve = 0, helm = 0] = await measureInTurns(
    3,
    () => runOurs("check", /4 conflicts/),
    // A search that gives up would be quick, so each field must get the choice that needs one.
    () => runOurs("resolve", /(?:\[take-theirs\].*){4}4 open fields/s),
    () => run(`helm upgrade operator operator-1.0.0.tgz ${flags} --dry-run=server`, /pending-upgrade/),
  );
  return [
    ratioRow("check with four contested fields / helm upgrade --dry-run=server", check, helm, 2.5),
    ratioRow("resolve with four contested fields / helm upgrade --dry-run=server", resolve, helm, 5),
  ];
}
