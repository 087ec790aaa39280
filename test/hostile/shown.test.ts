/**
 * Text from manifests and clusters is shown as text, never as a link, picture or command. Values of Secrets are not
 * shown at all.
 */
import { lexer, type Token, walkTokens } from "marked";
import { expect, test } from "vitest";
import { failure } from "../support/apiServer.ts";
import { startCluster } from "./cluster.ts";
import { runCommandLine } from "./commandLine.ts";
import { canary, sandboxWith } from "./sandbox.ts";
import { startVictim } from "./victim.ts";

const link = `[Connect](command:fieldOwnership.connect?${canary})`;

/** Names that try to end the Markdown around them, alone or together with the name before. */
const names: readonly string[] = [
  "",
  "`",
  "a``",
  "\\",
  link,
  `\` ${link} \``,
  `\`\` ${link}`,
  `a\n\n${link}`,
  `]: ${link}`,
  `<a href="command:fieldOwnership.connect?${canary}">x</a>`,
  `![x](https://example.org/${canary})`,
  `https://example.org/${canary}`,
  `<https://example.org/${canary}>`,
  `| ${link} | a |`,
];

/** Links and pictures that lead to the attacker's address. Our own links may quote it as text. */
function foreign(markdown: string): readonly string[] {
  const found: string[] = [];
  walkTokens(lexer(markdown), (token: Token) => {
    const leadsThere = (token.type === "link" || token.type === "image") && String(token.href).endsWith(canary);
    if (leadsThere || token.type === "html") found.push(token.raw);
  });
  return found;
}

const configMap = (fields: object, name = "web"): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${JSON.stringify(name)}\ndata:\n${Object.entries(fields)
    .map(([key, value]) => `  ${JSON.stringify(key)}: ${JSON.stringify(value)}\n`)
    .join("")}`;

function live(managers: readonly string[], fields: readonly string[], name = "web"): string {
  return JSON.stringify({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name,
      managedFields: managers.map((manager) => ({
        manager,
        operation: "Apply",
        apiVersion: "v1",
        time: "2026-01-01T00:00:00Z",
        fieldsType: "FieldsV1",
        fieldsV1: { "f:data": Object.fromEntries(fields.map((field) => [`f:${field}`, {}])) },
      })),
    },
    data: Object.fromEntries(fields.map((field) => [field, "live"])),
  });
}

/** Each begins something in Markdown that the next name could end. */
const before: readonly string[] = ["", "`", "a``", "\\", `\`\` ${link}`];

test.concurrent.each(before)("a manager name listed after %j is shown as plain text", async (first) => {
  const files = Object.fromEntries(
    names.flatMap((second, at) => [
      [`m${at}.yaml`, configMap({ a: "file" }, `m${at}`)],
      [`live/m${at}.json`, live([first, second], ["a"], `m${at}`)],
    ]),
  );
  const victim = await startVictim(sandboxWith(files), { stage: "trusted", settings: { live: { files: ["live/*"] } } });
  const found: string[] = [];
  for (const at of names.keys()) {
    victim.begin();
    found.push(...(await victim.look(await victim.open(`m${at}.yaml`))).flatMap(foreign));
  }
  expect(await victim.stop()).toEqual([]);
  expect(found).toEqual([]);
});

test("a file's names, fields, values and managers are shown as plain text", async () => {
  const fields = Object.fromEntries(names.map((name) => [name, name]));
  const files = Object.fromEntries(
    names.flatMap((name, at) => [
      [`m${at}.yaml`, `# field-manager: ${name.replaceAll(/\s/g, "")}\n${configMap(fields, name)}`],
      [`live/m${at}-${name.replaceAll(/[/\0]/g, "")}.json`, live([name], names, name)],
    ]),
  );
  const victim = await startVictim(sandboxWith(files), { stage: "trusted", settings: { live: { files: ["live/*"] } } });
  const found: string[] = [];
  for (const at of names.keys()) {
    victim.begin();
    found.push(...(await victim.look(await victim.open(`m${at}.yaml`))).flatMap(foreign));
  }
  expect(await victim.stop()).toEqual([]);
  expect(found).toEqual([]);
});

test.concurrent("strings from the project config are shown as plain text", async () => {
  const files = Object.fromEntries(
    names.flatMap((name, at) => {
      const rule = {
        path: "*",
        aliases: { other: name },
        ...(at % 2 === 0 ? { manager: name } : { context: name, us: ["other"] }),
      };
      return [
        [`f${at}/m.yaml`, configMap({ a: "file" }, `m${at}`)],
        [`f${at}/.field-ownership.yaml`, JSON.stringify({ paths: [rule] })],
        [`live/m${at}.json`, live(["other", "ci"], ["a"], `m${at}`)],
      ];
    }),
  );
  const victim = await startVictim(sandboxWith(files), { stage: "trusted", settings: { live: { files: ["live/*"] } } });
  const found: string[] = [];
  for (const at of names.keys()) {
    victim.begin();
    found.push(...(await victim.look(await victim.open(`f${at}/m.yaml`))).flatMap(foreign));
  }
  expect(await victim.stop()).toEqual([]);
  expect(found).toEqual([]);
});

test.concurrent.each(names.filter((name) => name.includes(canary)))(
  "a context and an error named %s are shown as plain text",
  async (name) => {
    const server = await startCluster({ "/api/v1/namespaces/shop/configmaps/web": [failure(403, name)] });
    const config = server.config.replaceAll('"test"', JSON.stringify(name));
    const sandbox = sandboxWith({ "web.yaml": configMap({ a: "file" }) }, { "home/.kube/config": config });
    const victim = await startVictim(sandbox, { stage: "trusted", clusters: [server.address] });
    const uri = await victim.open("web.yaml");
    const shown = [...(await victim.look(uri))];
    await victim.connect(uri);
    await victim.look(uri);
    await victim.rest();
    shown.push(...(await victim.look(uri)));
    expect(await victim.stop()).toEqual([]);
    expect(shown.flatMap(foreign)).toEqual([]);
    expect(server.requests).not.toEqual([]);
  },
);

/** Secrets, some with mistakes, whose values could be taken for something else and shown. */
const secrets: Readonly<Record<string, string>> = {
  "as it should be": `stringData:\n  a: ${canary}\n`,
  "under Data": `Data:\n  a: ${canary}\n`,
  "under stringdata": `stringdata:\n  a: ${canary}\n`,
  "under a field that nobody knows": `values:\n  a: ${canary}\n`,
  "without its indentation": `stringData:\na: ${canary}\n`,
  "with too much indentation": `  stringData:\n    a: ${canary}\n`,
  "by an anchor": `x: &x ${canary}\nstringData:\n  a: *x\n`,
  "by a merged map": `x: &x\n  a: ${canary}\nstringData:\n  <<: *x\n`,
  "in a comment": `# a: ${canary}\nstringData: {}\n`,
  "as a list": `stringData:\n- ${canary}\n`,
  "as a key": `stringData:\n  ${canary}\n`,
  "in an open quote": `stringData:\n  a: "${canary}\n`,
  "in a block": `stringData:\n  a: |\n    b\n   ${canary}\n`,
  twice: `stringData:\n  a: ${canary}\nstringData:\n  a: ${canary}\n`,
};

test.concurrent("no Secret value is shown, wherever it appears", async () => {
  const files = Object.entries(secrets).flatMap(([where, rest], at) => {
    const live = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: `s${at}`, managedFields: [] },
      data: { a: "YQ==" },
    };
    const head = `apiVersion: v1\nkind: Secret\nmetadata:\n  name: s${at}\n`;
    return [[`${where}.yaml`, head + rest] as const, [`live/s${at}.json`, JSON.stringify(live)] as const];
  });
  const sandbox = sandboxWith(Object.fromEntries(files));
  const victim = await startVictim(sandbox, {
    stage: "trusted",
    settings: { live: { files: ["live/*"] }, apply: { manager: "ci" } },
  });
  for (const where of Object.keys(secrets)) await victim.look(await victim.open(`${where}.yaml`));
  expect(await victim.stop()).toEqual([]);
  const { output } = await runCommandLine(sandbox, ["check", "-f", ".", "--live", "live"]);
  expect([victim.said(), output].flatMap(leaksIn)).toEqual([]);
});

/** Each with what stands around it. */
function leaksIn(text: string): readonly string[] {
  return text.match(new RegExp(`.{0,100}${canary}.{0,20}`, "g")) ?? [];
}
