/** What every report hides besides the values in a Secret. `test/install/plantedPasswords.ts` has the broad search. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { repositoryIn } from "../../support/repository.ts";
import { printLive, setUp } from "../../support/resolve.ts";

const password = "planted-Pw-4711";
const hand = "@kubectl-edit=Update";
const reports = ["check -o plan --verbose", "check", "check -o json", "check -o markdown", "diff", "resolve"];

const printSecret = (value: string): string =>
  `apiVersion: v1\nkind: Secret\nmetadata: {name: db, namespace: shop}\ndata:\n  word: ${btoa(value)}\n`;

const secretOwner =
  '{manager: ci, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:word": {}}}}';

const printConfigMap = (data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\ndata:\n${data}`;

/** Runs every report on a Secret and a ConfigMap. */
async function printReports(
  secrets: readonly [file: string, live: string],
  data: string,
  liveData: string,
  flags = "",
) {
  const { root } = folderWith({
    "app.yaml": `${printSecret(secrets[0])}---\n${printConfigMap(data)}`,
    "live/secret.yaml": printSecret(secrets[1]).replace("shop}", `shop, managedFields: [${secretOwner}]}`),
    "live/config.json": printLive(printConfigMap(""), `data:\n${liveData}`),
  });
  const inputs = `-f app.yaml --live live --field-manager ci --server-side${flags}`;
  const outputs: string[] = [];
  for (const report of reports) {
    const { stdout, stderr } = await cli(`${report} ${inputs}`, { cwd: root });
    outputs.push(stdout + stderr);
  }
  return outputs.join("\n");
}

describe("the value of a Secret", () => {
  test.each([
    ["in a longer text", password, `mysql -p${password} shop`, "mysql -p(hidden, 15 bytes) shop"],
    ["without its line break", `${password}\n`, `mysql -p${password} shop`, "mysql -p(hidden, 15 bytes) shop"],
    ["after other scripts", password, `пароль 🔑${password}!`, "пароль 🔑(hidden, 15 bytes)!"],
    ["in a URL", "planted/Pw+4711", "https://db/?p=planted%2FPw%2B4711", "?p=(hidden, 19 bytes)"],
    ["in base64", password, btoa(`app:${password}`), "(hidden, 28 bytes)"],
  ])("is hidden %s", async (_, secret, text, shown) => {
    const output = await printReports(["other-Pw-1", secret], "  note: none\n", `  note: ${text} # ${hand}\n`);
    expect(output).toContain(shown);
    expect(output).not.toMatch(/planted|4711/);
  });

  test.each(["postgres", "5432", "abc12"])("is shown elsewhere if it is as plain as %s", async (word) => {
    const output = await printReports([word, word], "  note: none\n", `  note: to ${word} # ${hand}\n`);
    expect(output).toContain(`to ${word} → none`);
  });

  test("of the files is hidden on both sides", async () => {
    const output = await printReports([password, "other-Pw-1"], `  a: ${password}\n`, `  a: x${password} # ${hand}\n`);
    expect(output).toContain("x(hidden, 15 bytes) → (hidden, 15 bytes)");
    expect(output).not.toContain("planted");
  });
});

test("an excerpt hides a password that is commented out, and the advice to quote one stays readable", async () => {
  const data = `  # token: ${password}\n  # Ask for a new token\n  password: 47114711\n`;
  const output = await printReports(["other-Pw-1", "other-Pw-1"], data, "  note: none # @ci\n");
  expect(output).toContain("# Ask for a new token");
  expect(output).toContain("Quote it");
  expect(output).not.toMatch(/planted|4711/);
});

test.each([
  ["a Secret", password, `  note: run -p${password} # ${hand}\n`],
  ["a name", "other-Pw-1", `  note: none # @ci\n  password: ${password} # ${hand}\n`],
])("a guess at what the cluster hides by %s gets the same reports, right or wrong", async (_, secret, liveData) => {
  const printWithGuess = async (guess: string): Promise<string> => {
    const long = `${"x".repeat(45)}${guess}`;
    const data = `  note: none\n  guess: ${guess}\n  ${guess}: 1\n  list: [${guess}]\n  long: [${long}]\n`;
    const output = await printReports(["other-Pw-2", secret], data, liveData);
    expect(output).toContain(`guess: ${guess}`);
    return output.replaceAll(guess, "GUESS").replaceAll(/x{45}[\w-]*…/g, "CUT");
  };
  expect(await printWithGuess(password)).toBe(await printWithGuess("plumbed-Pw-0815"));
});

test.each([
  ["short", "q7z", "q8z", /q[78]z/],
  ["plain", "swordfish", "changeme", /swordfish|changeme/],
  ["long", `${"planted ".repeat(30)}one`, `${"planted ".repeat(30)}two`, /planted/],
  ["escaped", String.raw`'plan"ted\''s-1'`, String.raw`'plan"ted\''s-2'`, /ted\\/],
  ["several lines", '"planted-1\\nplanted-2"', '"planted-1\\nplanted-3"', /planted/],
])("a %s value whose name suggests a secret is in no report", async (_, mine, theirs, pattern) => {
  const output = await printReports(["a", "a"], `  DB_PASSWORD: ${mine}\n`, `  DB_PASSWORD: ${theirs} # ${hand}\n`);
  expect(output).toContain("apply-conflict");
  expect(output).not.toMatch(pattern);
});

test("a code frame hides the secrets around its finding", async () => {
  const output = await printReports(
    ["a", "a"],
    "  token: swordfish\n  port: 80\n  url: db://a:sesame@db\n",
    "  a: b # @ci\n",
  );
  expect(output).toMatch(/token: •{9}\n.*port: 80\n/);
  expect(output).toMatch(/url: db:\/\/a:•{6}@db/);
  expect(output).not.toMatch(/swordfish|sesame/);
});

test("a changed line of a text does not make its hidden line look changed", async () => {
  const print = (level: string): string => `  app.ini: "password = ${password}\\nlevel = ${level}\\n"`;
  const output = await printReports(["a", "a"], `${print("info")}\n`, `${print("debug")} # @ci\n`);
  expect(output).toContain("     password = (hidden, 15 bytes)\n-    level = debug\n+    level = info\n");
});

test("settings whose names only contain a secret's letters are shown", async () => {
  const print = (level: string, port: number, count: number, colour: string, owner: string): string =>
    [
      `KEYCLOAK_LOGLEVEL: ${level}`,
      `AUTH_SERVICE_URL: http://auth-service:${port}`,
      `MAX_TOKENS: "${count}"`,
      `nginx.conf: "location / {\\n  proxy_pass http://backend-${colour}:8080;\\n}\\n"`,
    ]
      .map((line) => `  ${line}${owner}\n`)
      .join("");
  const [mine, theirs] = [print("INFO", 8081, 1000, "blue", ""), print("DEBUG", 9091, 4000, "green", ` # ${hand}`)];
  const output = await printReports(["a", "a"], mine, theirs);
  for (const text of ["DEBUG", "auth-service:9091", "4000", "backend-green"]) expect(output).toContain(text);
  expect(output).not.toContain("hidden");
});

test.each([
  ["a list that is not indented", "app.yaml", "tokens:\n- VALUE\n"],
  ["PHP's define", "config.php", "define('DB_PASSWORD', 'VALUE');\n"],
  ["a header", "nginx.conf", 'proxy_set_header Authorization "Basic VALUE";\n'],
  ["XML", "site.xml", "<name>store.password</name>\n<value>VALUE</value>\n"],
  ["an address's user", "repository", "https://VALUE@git.example.com/shop/web.git"],
  ["a short name", "DB_PW", "VALUE"],
])("a password in %s is in no report", async (_, key, text) => {
  const print = (word: string): string => `  ${key}: ${JSON.stringify(text.replace("VALUE", word))}`;
  const output = await printReports(["a", "a"], `${print("made-up-0815")}\n`, `${print("made-up-4711")} # ${hand}\n`);
  expect(output).toContain("(hidden, ");
  expect(output).not.toContain("made-up");
});

test("the lines of a changed text hide what the lines above them name", async () => {
  const print = (word: string): string =>
    `  app.yaml: "credentials:\\n  a: 1\\n  b: 2\\n  c: 3\\n  d: 4\\n  robot: ${word}\\nlevel: ${word.length}\\n"`;
  const output = await printReports(["a", "a"], `${print("changeme")}\n`, `${print("swordfish")} # ${hand}\n`);
  expect(output).toContain("robot: (hidden, 9 bytes)");
  expect(output).not.toMatch(/changeme|swordfish/);
});

test("the value that a variable had is hidden once it comes from a Secret", async () => {
  const print = (variables: string): string =>
    `spec:\n  template:\n    spec:\n      containers:\n      - name: app\n        env:\n${variables}`;
  const toUrl = (hook: string): string => `        - name: URL\n          value: https://example.com/${hook}`;
  const fromSecret = "        - {name: HOOK, valueFrom: {secretKeyRef: {name: web, key: hook}}}\n";
  const { run } = setUp(
    `kind: Deployment\n${print(`${fromSecret}${toUrl("$(HOOK)")}\n`)}`,
    print(`${toUrl(password)} # ${hand}\n`),
  );
  for (const report of ["check -o plan", "check -o json --show-hidden", "diff -o text"]) {
    const { stdout } = await run(report);
    expect(stdout).toContain("https://example.com/(hidden, 15 bytes");
    expect(stdout).not.toContain("planted");
  }
});

describe("--show-hidden", () => {
  const printShown = (secret: string, theirs: string, flags = " --show-hidden") =>
    printReports([secret, secret], "  API_KEY: mine-4711\n", `  API_KEY: ${theirs} # ${hand}\n`, flags);

  test("shows what only its name hides", async () => {
    const output = await printShown("other-Pw-1", "theirs-4711");
    expect(output).toContain("theirs-4711 → mine-4711");
    expect(output).not.toMatch(/\(hidden|•|other-Pw|Add --show-hidden/);
  });

  test("shows what only its form hides", async () => {
    expect(await printShown("other-Pw-1", `db://app:${password}@db`)).toContain(`db://app:${password}@db`);
  });

  test.each([
    ["a Secret's value", password, password],
    ["a Secret's plain value", "planted", "planted"],
    ["a Secret's plain value in a longer text", "planted", "app/planted"],
    ["a Secret's value in an address", password, `db://app:${password}@db`],
  ])("does not show %s", async (_, secret, theirs) => {
    expect(await printShown(secret, theirs)).not.toContain("planted");
  });

  test.each(["check -o plan", "check -o text", "resolve"])("is named beside a hidden choice by %s", async (report) => {
    const print = async (key: string, value: string) =>
      (
        await setUp(`kind: ConfigMap\ndata:\n  ${key}: ${value}1\n`, `data:\n  ${key}: ${value}2 # ${hand}\n`).run(
          report,
        )
      ).stdout;
    expect(await print("token", "word-")).toContain("Add --show-hidden");
    expect(await print("url", "db://app:word@db/")).not.toContain("--show-hidden");
  });

  test("is no setting of a workspace", async () => {
    const { root, run } = setUp(
      "kind: ConfigMap\ndata:\n  token: mine-Pw-1\n",
      `data:\n  token: ${password} # ${hand}\n`,
    );
    writeFileSync(path.join(root, ".field-ownership.yaml"), "showHidden: true\nshowsHidden: true\nshow-hidden: true\n");
    const { stdout, stderr } = await run("check");
    expect(stdout).toContain("(hidden, 15 bytes)");
    expect(stdout + stderr).not.toContain("planted");
  });
});

describe("a Secret's value that another object repeats under a harmless name", () => {
  async function listWrittenTexts(line: string, manifest: string, liveText: string) {
    const { root } = folderWith({
      "app.yaml": `${printSecret(password)}---\n${manifest}`,
      "live/secret.yaml": printSecret(password).replace("shop}", `shop, managedFields: [${secretOwner}]}`),
      "live/other.json": printLive(manifest, `metadata:\n  name: web\n  namespace: shop\n  uid: "1"\n${liveText}`),
    });
    const { stdout, stderr } = await cli(`${line} -f app.yaml --live live --field-manager ci --server-side`, {
      cwd: root,
    });
    const files = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((name) =>
      name.endsWith(".json-patch"),
    );
    return { output: stdout + stderr, patches: files.map((name) => readFileSync(path.join(root, name), "utf8")) };
  }

  const leftover = (value: string): string => `data:\n  mode: fast # @ci\n  upstream: ${value} # ${hand}\n`;
  const configMap = printConfigMap("  mode: fast\n");

  test("is in no patch file of a choice", async () => {
    const line = "resolve --choose upstream=keep-mine --write";
    expect((await listWrittenTexts(line, configMap, leftover("shop-db"))).patches).toHaveLength(2);
    const { output, patches } = await listWrittenTexts(line, configMap, leftover(password));
    expect(output).toContain("(fill in the hidden values) kubectl");
    expect(output).not.toMatch(/planted|4711/);
    expect(patches).toEqual([]);
  });

  test("is in no patch file of a retirement", async () => {
    // An entry of an update can move, so the patch of a kind with a status tests the annotations in its place.
    const service = "apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: shop}\nspec: {type: NodePort}\n";
    const former = (value: string): string =>
      `  annotations:\n    upstream: ${value} # @helm=Update\nspec:\n  type: NodePort # @ci\n`;
    const line = "migrate --retire helm";
    expect((await listWrittenTexts(line, service, former("shop-db"))).patches.join()).toContain("shop-db");
    const { output, patches } = await listWrittenTexts(line, service, former(password));
    expect(output).toContain("its patch would hold a hidden value");
    expect(patches).toEqual([]);
  });
});

describe("taking a hidden value", () => {
  const open = () => setUp("kind: ConfigMap\ndata:\n  token: mine-Pw-1\n", `data:\n  token: ${password} # ${hand}\n`);

  test.each(["resolve --choose token=take-theirs", "fix --keep-live token"])(
    "%s says so, and writes it",
    async (line) => {
      const { run, read } = open();
      const { stdout, stderr } = await run(`${line} --write`);
      expect(stdout + stderr).toContain("writes a hidden value into a file");
      expect(stdout + stderr).not.toMatch(/planted|mine-Pw/);
      expect(read()).toContain(`token: ${password}\n`);
    },
  );

  test("keeping the file's value says nothing of that", async () => {
    expect((await open().run("resolve --choose token=keep-mine")).stdout).not.toContain("writes a hidden value");
  });

  test("its step in the JSON is marked as incomplete", async () => {
    const { steps } = await open().runJson("resolve --choose token=take-theirs");
    expect(steps).toMatchObject([{ kind: "edit", hasHiddenValues: true }]);
    expect(JSON.stringify(steps)).not.toMatch(/planted|4711/);
  });
});

describe("a plain password in args, whose program is in command", () => {
  const printPod = (args: string, owner = ""): string => `spec:
  selector: {matchLabels: {app: web}}${owner}
  template:
    metadata:
      labels:
        app: web${owner}
    spec:
      containers:
      - name: app${owner}
        image: app:1${owner}
        command: [redis-cli]${owner}
        args: ${args}
`;
  const createProject = () =>
    setUp(
      `kind: Deployment\n${printPod("[-a, changeme, ping]")}`,
      printPod(`[-a, swordfish, info] # ${hand}`, " # @ci"),
    );

  test.each([...reports, "resolve -o json", "resolve --choose args=take-theirs", "fix --keep-live args"])(
    "is not printed by %s",
    async (line) => {
      const { stdout, stderr } = await createProject().run(line);
      expect(stdout + stderr).toContain("args");
      expect(stdout + stderr).not.toMatch(/swordfish|changeme/);
    },
  );

  test("is not printed from the commit that was last applied", async () => {
    const { root, text, write, run } = createProject();
    write("web.yaml", text.replace("changeme", "sesame"));
    const live = JSON.parse(readFileSync(path.join(root, "live.json"), "utf8"));
    for (const entry of live.metadata.managedFields)
      entry.time = entry.manager === "ci" ? "2020-02-01T00:00:00Z" : "2020-03-01T00:00:00Z";
    write("live.json", JSON.stringify(live));
    repositoryIn({ root, write }, "2020-01-01T00:00:00Z");
    write("web.yaml", text);
    let output = "";
    for (const line of [...reports, "resolve -o json"]) output += (await run(line)).stdout;
    expect(output).toContain("judging by commit");
    for (const line of ["check -o plan --verbose", "check -o json", "check -o markdown", "diff"]) {
      const { stdout } = await cli(`${line} -f web.yaml --base HEAD`, { cwd: root });
      expect(stdout).toContain("args");
      output += stdout;
    }
    expect(output.split("\n").filter((line) => /sesame|changeme/.test(line))).toEqual([]);
  });

  test("is written only if its field is named", async () => {
    const { run, read } = createProject();
    await run("resolve --choose-all kubectl-edit=take-theirs --write");
    await run("fix --keep-live --write");
    expect(read()).not.toContain("swordfish");
    await run("resolve --choose args=take-theirs --write");
    expect(read()).toContain("[-a, swordfish, info]");
  });

  test("is not printed from a patch, which lacks the program", async () => {
    const head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: shop}\n";
    const { root } = folderWith({
      "web.yaml": head + printPod("[]"),
      "patch.yaml": `${head}spec:\n  template:\n    spec:\n      containers:\n      - name: app\n        args: [-a, changeme, ping]\n`,
      "kustomization.yaml": "resources: [web.yaml]\npatches: [{path: patch.yaml}]\n",
      "live/web.json": printLive(head + printPod("[]"), printPod(`[-a, swordfish, info] # ${hand}`, " # @ci")),
    });
    const { stdout } = await cli(
      "resolve -k . --live live --field-manager ci --server-side --choose args=take-theirs",
      { cwd: root },
    );
    expect(stdout).toContain("patch.yaml");
    expect(stdout).not.toMatch(/swordfish|changeme/);
  });
});
